package io.thalweg.client.internal.rpc.security;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.internal.runtime.cluster.Clocks;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;

/** Asks the application's supplier, or reads its file. May block; one thread at a time. */
final class TokenSource implements Supplier<Bearer> {

    private final Supplier<String> tokens;
    private final long reuseNanos;
    private final Clocks clocks;
    private String last = "";
    private long version;

    TokenSource(Supplier<String> tokens, Duration reuse, Clocks clocks) {
        this.tokens = tokens;
        this.reuseNanos = Clocks.nanosOf(reuse);
        this.clocks = clocks;
    }

    @Override
    public Bearer get() {
        long now = clocks.nowNanos();
        String token = ask().strip();
        if (!token.equals(last)) {
            last = token;
            version++;
        }
        return new Bearer(token, version, now, reuseNanos);
    }

    private String ask() {
        try {
            return Objects.requireNonNull(tokens.get(), "it returned null");
        } catch (ThalwegException e) {
            throw e;
        } catch (Throwable e) {
            throw ThalwegException.of(
                    ErrorReason.UNAUTHENTICATED, "the token supplier failed: " + e, Map.of("cause", "missing"), e);
        }
    }
}
