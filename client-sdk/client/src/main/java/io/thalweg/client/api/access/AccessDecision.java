package io.thalweg.client.api.access;

import io.thalweg.client.api.access.rule.AccessRule;
import org.jspecify.annotations.Nullable;

/**
 * The authorization decision that {@link AccessMode#ENFORCE} would make, and its reason.
 *
 * @param rule the ACL that determined the decision, or null if none did
 * @param mode the cluster's current access mode
 */
public record AccessDecision(
        boolean allowed, DecidedBy decidedBy, @Nullable AccessRule rule, AccessMode mode) {

    /** The basis of a decision. */
    public enum DecidedBy {
        RULE,
        NO_RULE,
        SUPER_USER,
        DISABLED_USER
    }
}
