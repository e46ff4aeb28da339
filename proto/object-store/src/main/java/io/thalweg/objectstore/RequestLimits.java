package io.thalweg.objectstore;

import java.time.Duration;

/**
 * When a request to an S3 server is given up.
 *
 * @param timeout the time in which an attempt must finish, or transfer another MiB; a large upload gets up to 75 s
 * @param attempts how often a request is sent that fails with a transient error
 * @param stalledAttempts how often a request is sent that times out
 */
public record RequestLimits(Duration timeout, int attempts, int stalledAttempts) {

    /** For a command, which fails as a whole if one request does. */
    public static final RequestLimits COMMAND = new RequestLimits(Duration.ofMinutes(1), 8, 3);

    /** For a broker, which reports the failure and repeats the work later. */
    public static final RequestLimits BROKER = new RequestLimits(Duration.ofSeconds(15), 3, 1);
}
