package io.thalweg.cli.console;

import io.thalweg.client.api.security.Credentials;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Who has logged in, by a secret key that stands for the credential in the browser. In memory only. Thread-safe. */
final class Sessions {
    static final int MOST = 256;
    static final int MOST_OF_USER = 16;
    static final Duration IDLE = Duration.ofHours(1);
    static final Duration LONGEST = Duration.ofHours(12);
    private static final int KEY_BYTES = 32;

    private record Session(String user, Credentials credentials, long endNanos, long usedNanos) {}

    private final LongSupplier nanos;
    /** The least recently used first. */
    private final Map<String, Session> byKey = new LinkedHashMap<>();

    Sessions(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** Returns a random key. */
    String begin(String user, Credentials credentials) {
        byte[] random = new byte[KEY_BYTES];
        new SecureRandom().nextBytes(random);
        String key = HexFormat.of().formatHex(random);
        begin(key, user, credentials, LONGEST);
        return key;
    }

    /** A user who logs in repeatedly displaces only their own sessions. */
    synchronized void begin(String key, String user, Credentials credentials, Duration lifetime) {
        List<String> own = byKey.entrySet().stream()
                .filter(entry -> entry.getValue().user().equals(user))
                .map(Map.Entry::getKey)
                .toList();
        if (own.size() >= MOST_OF_USER) {
            byKey.remove(own.get(0));
        } else if (byKey.size() >= MOST) {
            byKey.remove(byKey.keySet().iterator().next());
        }
        long now = nanos.getAsLong();
        long end = now + (lifetime.compareTo(LONGEST) < 0 ? lifetime : LONGEST).toNanos();
        byKey.put(key, new Session(user, credentials, end, now));
    }

    synchronized List<Credentials> credentialsOf(String user) {
        return byKey.values().stream()
                .filter(session -> session.user().equals(user))
                .map(Session::credentials)
                .toList();
    }

    /** The credential of a session that lasts, or null. */
    synchronized @Nullable Credentials use(String key) {
        sweep();
        Session session = byKey.remove(key);
        if (session == null) {
            return null;
        }
        byKey.put(key, new Session(session.user(), session.credentials(), session.endNanos(), nanos.getAsLong()));
        return session.credentials();
    }

    void end(String key, Consumer<Credentials> disconnect) {
        Session session;
        synchronized (this) {
            session = byKey.remove(key);
        }
        if (session != null) {
            disconnect.accept(session.credentials());
        }
    }

    /** Forgets those that are over; true if any is left. */
    synchronized boolean sweep() {
        long now = nanos.getAsLong();
        byKey.values().removeIf(session -> now - session.usedNanos() > IDLE.toNanos() || now - session.endNanos() > 0);
        return !byKey.isEmpty();
    }
}
