package io.thalweg.metadata.model;

import java.util.UUID;

/**
 * The cluster's object storage tier. Location and id never change.
 *
 * @param id random, and part of every key, so that two clusters never share an object
 * @param catalogIndex the index of the newest image that the catalog in the bucket reflects; 0 for none
 */
public record Tiering(TierLocation location, UUID id, long catalogIndex) {

    public Tiering {
        Require.atLeast(catalogIndex, 0, "catalog index");
    }
}
