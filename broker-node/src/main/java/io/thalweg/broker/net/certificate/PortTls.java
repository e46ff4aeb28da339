package io.thalweg.broker.net.certificate;

import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Whom one port lets in, and its count of those who came without TLS or were refused. Thread-safe. */
public final class PortTls {
    private static final Logger LOG = LoggerFactory.getLogger(PortTls.class);

    /** Anybody can fail a handshake, so nobody may fill the log with it. */
    private static final long LOG_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final int MOST_REASON_CHARACTERS = 500;

    private final String name;
    private final TlsIdentity identity;
    private final boolean acceptsPlaintext;
    private final String whyTlsOnly;
    private final AtomicInteger plaintext = new AtomicInteger();
    private final AtomicLong refused = new AtomicLong();
    private final AtomicLong loggedNanos = new AtomicLong(System.nanoTime() - LOG_PAUSE_NANOS);

    /** @param name of the port */
    public PortTls(String name, TlsIdentity identity, boolean acceptsPlaintext) {
        this(name, identity, acceptsPlaintext, "tls.mode is required");
    }

    /** @param whyTlsOnly the reason that the log gives for rejecting plaintext */
    PortTls(String name, TlsIdentity identity, boolean acceptsPlaintext, String whyTlsOnly) {
        this.whyTlsOnly = whyTlsOnly;
        this.name = name;
        this.identity = identity;
        this.acceptsPlaintext = acceptsPlaintext;
    }

    /** What the port shows and trusts. */
    public TlsIdentity identity() {
        return identity;
    }

    /** A connection has begun in plaintext. Returns what to run when it has ended, or null if it is refused. */
    public @Nullable Runnable admitPlaintext(@Nullable SocketAddress from) {
        if (!acceptsPlaintext) {
            refuse(
                    from,
                    "the client uses plaintext and " + whyTlsOnly + ". "
                            + (identity.isAmongBrokers()
                                    ? "A broker needs tls.mode preferred or required to join."
                                    : "Enable TLS in that client."));
            return null;
        }
        plaintext.incrementAndGet();
        return plaintext::decrementAndGet;
    }

    /** A handshake has failed. */
    public void onHandshakeFailed(@Nullable SocketAddress from, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null && !(cause instanceof CertificateException)) {
            cause = cause.getCause();
        }
        // The text may quote a stranger's certificate.
        String reason = Objects.requireNonNullElse(cause.getMessage(), "it did not complete")
                .replaceAll("[^ -~]", "?");
        refuse(
                from,
                "the TLS handshake failed: " + reason.substring(0, Math.min(reason.length(), MOST_REASON_CHARACTERS)));
    }

    private void refuse(@Nullable SocketAddress from, String why) {
        long count = refused.incrementAndGet();
        long now = System.nanoTime();
        long logged = loggedNanos.get();
        if (now - logged >= LOG_PAUSE_NANOS && loggedNanos.compareAndSet(logged, now)) {
            LOG.warn("Refused a connection from {} to the {} port ({} so far): {}", from, name, count, why);
        }
    }

    /** Open connections without TLS. */
    public int plaintextConnections() {
        return plaintext.get();
    }

    /** Connections that were refused since the start. */
    public long refusedConnections() {
        return refused.get();
    }
}
