package io.thalweg.client.api.access;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A user to create. Immutable. */
public final class NewUser {
    private final String name;
    private final boolean superUser;
    private final boolean disabled;
    private final @Nullable String password;

    private NewUser(String name, boolean superUser, boolean disabled, @Nullable String password) {
        Objects.requireNonNull(name, "the name of a user must not be null");
        this.name = name;
        this.superUser = superUser;
        this.disabled = disabled;
        this.password = password;
    }

    /** Returns a specification for a regular user without a password. */
    public static NewUser named(String name) {
        return new NewUser(name, false, false, null);
    }

    public NewUser superUser(boolean value) {
        return new NewUser(name, value, disabled, password);
    }

    /**
     * Returns a copy that is disabled or enabled. Creating a disabled user also blocks certificates and JWTs for that
     * name.
     */
    public NewUser disabled(boolean value) {
        return new NewUser(name, superUser, value, password);
    }

    public NewUser password(String value) {
        return new NewUser(name, superUser, disabled, Objects.requireNonNull(value, "the password must not be null"));
    }

    @Override
    public String toString() {
        return "NewUser[name=" + name + ", superUser=" + superUser + ", disabled=" + disabled + "]";
    }

    public String name() {
        return name;
    }

    public boolean superUser() {
        return superUser;
    }

    public boolean disabled() {
        return disabled;
    }

    /** Returns the password, or null if there is none. Only SCRAM verifiers derived from it are sent to the cluster. */
    public @Nullable String password() {
        return password;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof NewUser that
                && Objects.equals(name, that.name)
                && superUser == that.superUser
                && disabled == that.disabled
                && Objects.equals(password, that.password);
    }

    @Override
    public int hashCode() {
        return Objects.hash(name, superUser, disabled, password);
    }
}
