package io.thalweg.client.api.access;

import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A set of identical requests that {@link AccessMode#OBSERVE} allowed and {@link AccessMode#ENFORCE} would deny.
 *
 * @param user empty for callers without a valid credential
 * @param operation the operation, or null if the requests required only a valid credential
 * @param resource the resource, or null if the requests required only a valid credential
 * @param last the time of the last request
 * @param address the source address of the last request
 */
public record ObservedRefusal(
        String user,
        @Nullable Operation operation,
        @Nullable Resource resource,
        long count,
        Instant last,
        String address) {}
