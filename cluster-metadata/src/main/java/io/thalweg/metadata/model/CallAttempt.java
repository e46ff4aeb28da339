package io.thalweg.metadata.model;

import java.util.UUID;

/**
 * One attempt of a client's call.
 *
 * @param call chosen at random by the client, and the same in all attempts
 * @param number counts from 1
 */
public record CallAttempt(UUID call, int number) {

    public CallAttempt {
        if (number < 1) {
            throw new IllegalArgumentException("an attempt number must be 1 or more, not " + number);
        }
    }

    /** Parses the result of {@link #text}, or throws {@code IllegalArgumentException}. */
    public static CallAttempt parse(String text) {
        int slash = text.indexOf('/');
        if (slash < 0) {
            throw new IllegalArgumentException("an attempt must have the form UUID/NUMBER");
        }
        return new CallAttempt(UUID.fromString(text.substring(0, slash)), Integer.parseInt(text.substring(slash + 1)));
    }

    public String text() {
        return call + "/" + number;
    }
}
