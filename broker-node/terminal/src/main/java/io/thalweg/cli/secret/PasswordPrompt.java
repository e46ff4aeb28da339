package io.thalweg.cli.secret;

import org.jspecify.annotations.Nullable;

/** Asks a person for a password, without showing it. */
@FunctionalInterface
public interface PasswordPrompt {
    /** Where nobody can be asked. */
    PasswordPrompt NOBODY = question -> null;

    /** The answer, or null if nobody can be asked. */
    @Nullable
    String ask(String question);
}
