package io.thalweg.client.api.admin.statistics;

import java.util.List;

/**
 * The lag of consumer groups.
 *
 * @param groups the groups, sorted by name
 * @param complete false if groups may be missing because a coordinator did not respond or is being elected
 */
public record LagReport(List<GroupLag> groups, boolean complete) {

    /** Copies the list. */
    public LagReport {
        groups = List.copyOf(groups);
    }
}
