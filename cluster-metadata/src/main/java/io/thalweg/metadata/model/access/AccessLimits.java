package io.thalweg.metadata.model.access;

/** Bounds of what every broker holds in memory. Apply decides by them, so other values need a new feature level. */
public final class AccessLimits {

    public static final int MOST_USERS = 10_000;
    public static final int MOST_TOKENS_OF_USER = 20;
    public static final int MOST_TOKENS = 50_000;
    public static final int MAX_RULES = 50_000;
    public static final int MAX_RULES_AT_ONCE = 500;
    public static final int MOST_QUOTAS = 10_000;

    /** Of names and descriptions. */
    public static final int MOST_CHARS = 255;

    private AccessLimits() {}
}
