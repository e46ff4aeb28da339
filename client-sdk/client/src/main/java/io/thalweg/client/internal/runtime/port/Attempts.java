package io.thalweg.client.internal.runtime.port;

import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Numbers the attempts of a change, so that the cluster applies at most one of them. */
public final class Attempts {

    private static final ThreadLocal<String> CURRENT = new ThreadLocal<>();

    private Attempts() {}

    /** Each application of the result is an attempt. It must start its request before it returns. */
    public static <B, T> Function<B, T> numbered(UUID id, Function<B, T> call) {
        AtomicInteger number = new AtomicInteger();
        return broker -> {
            CURRENT.set(id + "/" + number.incrementAndGet());
            try {
                return call.apply(broker);
            } finally {
                CURRENT.remove();
            }
        };
    }

    /** The attempt that this thread is starting, as {@code UUID/NUMBER}, or null. */
    public static @Nullable String current() {
        return CURRENT.get();
    }
}
