package io.thalweg.client.api.copy;

import io.thalweg.client.api.access.AccessMode;

/**
 * The users, tokens, ACLs and quotas of a cluster.
 *
 * @param mode the cluster's access mode
 * @param encoded all entries, or empty if there are none. It contains password verifiers and token hashes, so keep it
 *     secret
 */
public record ExportedAccess(AccessMode mode, String encoded) {

    /** The export of a cluster without any access configuration. */
    public static final ExportedAccess NONE = new ExportedAccess(AccessMode.OPEN, "");

    @Override
    public String toString() {
        return "ExportedAccess[" + mode + "]";
    }
}
