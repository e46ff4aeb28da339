package io.thalweg.metadata.model;

import java.util.UUID;

/**
 * One attempt of an admin call, as the broker identifies it. Unlike in a {@link CallAttempt}, no client can choose the
 * id of another user's call.
 *
 * @param user a hash of the user's name; 0 for the brokers' own calls
 * @param call the same in all attempts
 * @param number counts from 1
 */
public record UserAttempt(long user, UUID call, int number) {

    /** The error message for an attempt that arrives after its retry. */
    public static final String OVERTAKEN = "the client has retried this call; use the result of the retry";

    public boolean isRetry() {
        return number > 1;
    }
}
