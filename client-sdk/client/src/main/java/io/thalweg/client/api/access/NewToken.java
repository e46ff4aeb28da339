package io.thalweg.client.api.access;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** An API token to create. Immutable. */
public final class NewToken {
    private final String user;
    private final @Nullable Duration lifetime;
    private final String description;

    private NewToken(String user, @Nullable Duration lifetime, String description) {
        Objects.requireNonNull(user, "the user of a token must not be null");
        Objects.requireNonNull(description, "the description of a token must not be null");
        if (lifetime != null && (lifetime.isNegative() || lifetime.isZero())) {
            throw new IllegalArgumentException("the lifetime of a token must be positive, but is " + lifetime);
        }
        this.user = user;
        this.lifetime = lifetime;
        this.description = description;
    }

    /** Returns a specification for a token of this user that never expires. */
    public static NewToken of(String user) {
        return new NewToken(user, null, "");
    }

    /** Returns a copy with this lifetime. Null means that the token never expires. */
    public NewToken lifetime(@Nullable Duration value) {
        return new NewToken(user, value, description);
    }

    public NewToken description(String value) {
        return new NewToken(user, lifetime, value);
    }

    /** Returns the token's owner. Empty means the user of this client. */
    public String user() {
        return user;
    }

    /** Returns the lifetime, or null if the token never expires. */
    public @Nullable Duration lifetime() {
        return lifetime;
    }

    /** Returns the description of the token's purpose. */
    public String description() {
        return description;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof NewToken that
                && Objects.equals(user, that.user)
                && Objects.equals(lifetime, that.lifetime)
                && Objects.equals(description, that.description);
    }

    @Override
    public int hashCode() {
        return Objects.hash(user, lifetime, description);
    }

    @Override
    public String toString() {
        return "NewToken[user=" + user + ", lifetime=" + lifetime + ", description=" + description + "]";
    }
}
