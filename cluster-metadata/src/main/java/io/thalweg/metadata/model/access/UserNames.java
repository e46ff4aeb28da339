package io.thalweg.metadata.model.access;

import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * What may name a user. Names are kept without Kafka's {@code User:}. They are compared exactly, except that the
 * restrictions of an email address apply to all of its letter cases, with and without the prefix of single sign-on.
 */
public final class UserNames {

    /** Whoever has the admin secret, and nobody else. */
    public static final String ADMIN = "admin";

    /** In rules and quotas: every authenticated user. */
    public static final String EVERYONE = "*";

    /** The prefix of the people who log in with single sign-on. */
    public static final String SSO_PREFIX = "sso:";

    /** Under this order, the names of one email address are equal. */
    public static final Comparator<String> ADDRESS_ORDER =
            Comparator.comparing(UserNames::withoutSsoPrefix, String.CASE_INSENSITIVE_ORDER);

    private UserNames() {}

    /** Why no entry, certificate or JWT may have this name; null if they may. Never repeats the name. */
    public static @Nullable String problem(String name) {
        if (name.isEmpty() || !AccessChecks.isPrintable(name) || name.startsWith(" ") || name.endsWith(" ")) {
            return "a user name must have 1 to " + AccessLimits.MOST_CHARS
                    + " characters, no control characters and no leading or trailing space";
        }
        if (name.startsWith("User:")) {
            return "specify the user name without 'User:'";
        }
        if (name.equals(ADMIN)) {
            return "'admin' is reserved for the admin secret, and cannot have a user entry, token, ACL or quota;"
                    + " specify another user";
        }
        return name.equals(EVERYONE) ? "'*' is the wildcard for all users, not a user name" : null;
    }

    /** Throws {@code IllegalArgumentException} with the {@link #problem}. */
    public static void check(String name) {
        String problem = problem(name);
        if (problem != null) {
            throw new IllegalArgumentException(problem);
        }
    }

    /** Whether the name is an email address, with or without a prefix. */
    public static boolean isEmailAddress(String name) {
        return name.indexOf('@') > 0;
    }

    /** Whether the names are equal, or are names of one email address. */
    public static boolean isSamePerson(String name, String other) {
        return isEmailAddress(name) ? ADDRESS_ORDER.compare(name, other) == 0 : name.equals(other);
    }

    /**
     * Whether disabling an entry blocks a name. Except for an email address, {@code sso:NAME} does not block {@code
     * NAME}, which may be an unrelated application.
     */
    public static boolean disables(String entry, String name) {
        return isSamePerson(name, entry) || withoutSsoPrefix(name).equals(entry);
    }

    /** The name without the prefix of single sign-on, if it has that. */
    public static String withoutSsoPrefix(String name) {
        return name.startsWith(SSO_PREFIX) ? name.substring(SSO_PREFIX.length()) : name;
    }

    static void checkOrEveryone(String name) {
        if (!name.equals(EVERYONE)) {
            check(name);
        }
    }
}
