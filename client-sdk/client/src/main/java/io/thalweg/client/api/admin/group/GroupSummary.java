package io.thalweg.client.api.admin.group;

/**
 * An entry in a list of groups.
 *
 * @param group the group name
 * @param state the current state
 * @param members the number of members
 */
public record GroupSummary(String group, GroupState state, int members) {}
