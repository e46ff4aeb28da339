package io.thalweg.client.api.access;

/**
 * A user as stored in the cluster.
 *
 * @param tokens the number of API tokens that the user has
 */
public record UserDescription(String name, boolean superUser, boolean disabled, boolean hasPassword, int tokens) {}
