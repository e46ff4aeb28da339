package io.thalweg.cli;

import java.util.List;
import java.util.Map;
import java.util.Set;

/** How each large provider differs, according to its documentation and public reports. None was observed. */
public enum ProviderProfile {
    ENTRA(
            "/tenant/v2.0",
            400,
            Map.of("oid", "0a1b", "email", "ann@example.com", "roles", List.of("payments")),
            Habit.BACKDATES,
            Habit.COMPARES_PORT,
            Habit.NEEDS_OFFLINE_SCOPE),
    OKTA(
            "/oauth2/default",
            400,
            Map.of("email", "ann@example.com", "groups", List.of("payments")),
            Habit.COMPARES_PORT,
            Habit.NEEDS_OFFLINE_SCOPE),
    GOOGLE(
            "",
            428,
            Map.of("email", "ann@example.com", "email_verified", true, "hd", "example.com"),
            Habit.NEEDS_CLI_SECRET,
            Habit.NEEDS_OFFLINE_PARAMETERS,
            Habit.SENDS_VERIFICATION_URL),
    AUTH0(
            "/",
            403,
            Map.of(
                    "email",
                    "ann@example.com",
                    "email_verified",
                    true,
                    "https://example.com/roles",
                    List.of("payments")),
            Habit.COMPARES_PORT,
            Habit.NEEDS_OFFLINE_SCOPE),
    COGNITO(
            "/eu-west-1_POOL",
            0,
            Map.of(
                    "email",
                    "ann@example.com",
                    "email_verified",
                    "true",
                    "token_use",
                    "id",
                    "cognito:groups",
                    List.of("payments")),
            Habit.COMPARES_PORT),
    DEX(
            "/dex",
            401,
            Map.of("email", "ann@example.com", "email_verified", true, "groups", List.of("payments")),
            Habit.COMPARES_PORT,
            Habit.NEEDS_OFFLINE_SCOPE,
            Habit.NEEDS_GROUPS_SCOPE);

    enum Habit {
        /** {@code iat} and {@code nbf} are five minutes in the past. */
        BACKDATES,
        COMPARES_PORT,
        /** For a refresh token, which it also rotates. The other providers reject the scope. */
        NEEDS_OFFLINE_SCOPE,
        NEEDS_OFFLINE_PARAMETERS,
        NEEDS_GROUPS_SCOPE,
        NEEDS_CLI_SECRET,
        SENDS_VERIFICATION_URL
    }

    final String issuerPath;
    /** The status of {@code authorization_pending}; 0 without a device flow. */
    final int pendingStatus;

    @SuppressWarnings("ImmutableEnumChecker")
    final Map<String, Object> claims;

    @SuppressWarnings("ImmutableEnumChecker")
    private final Set<Habit> habits;

    ProviderProfile(String issuerPath, int pendingStatus, Map<String, Object> claims, Habit... habits) {
        this.issuerPath = issuerPath;
        this.pendingStatus = pendingStatus;
        this.claims = claims;
        this.habits = Set.of(habits);
    }

    boolean has(Habit habit) {
        return habits.contains(habit);
    }
}
