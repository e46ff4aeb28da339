package io.thalweg.metadata.model.access;

/**
 * Limits of a user on each broker; each may be {@link #UNLIMITED}.
 *
 * @param user a name, or {@link UserNames#EVERYONE} for each user without a quota of its own
 */
public record Quota(String user, long produceBytesPerSecond, long fetchBytesPerSecond, int connections) {

    public static final int UNLIMITED = 0;

    public Quota {
        UserNames.checkOrEveryone(user);
        AccessChecks.that(
                produceBytesPerSecond >= 0 && fetchBytesPerSecond >= 0 && connections >= 0,
                "a quota's limits must be positive, or 0 for no limit");
    }

    /** No limit at all; to set it removes the user's quota. */
    public static Quota none(String user) {
        return new Quota(user, UNLIMITED, UNLIMITED, UNLIMITED);
    }
}
