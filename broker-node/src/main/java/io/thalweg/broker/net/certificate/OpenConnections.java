package io.thalweg.broker.net.certificate;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.X509ExtendedTrustManager;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS connections of one identity, kept so that none outlives the authority that vouched for its other end. They
 * are held weakly, since the Raft library does not tell when one that it dialled has ended. Thread-safe.
 */
final class OpenConnections {
    private static final Logger LOG = LoggerFactory.getLogger(OpenConnections.class);

    private final Map<SSLEngine, Entry> entries = Collections.synchronizedMap(new WeakHashMap<>());

    /** @param checkedUnder number of the authorities under which it was last checked; 0 are those of the start */
    private record Entry(Consumer<SSLEngine> close, int checkedUnder) {}

    void add(SSLEngine engine, Consumer<SSLEngine> close) {
        entries.put(engine, new Entry(close, 0));
    }

    void remove(SSLEngine engine) {
        entries.remove(engine);
    }

    /**
     * Closes those that fail under these authorities. To be called again and again: a handshake that began under the
     * former ones may end later. Each connection is checked once per number.
     */
    void check(int number, X509ExtendedTrustManager trust) {
        Map<SSLEngine, Entry> due = new HashMap<>();
        entries.forEach((engine, entry) -> {
            if (entry.checkedUnder() != number) {
                due.put(engine, entry);
            }
        });
        due.forEach((engine, entry) -> {
            X509Certificate[] chain = chain(engine);
            if (chain.length > 0) {
                entries.replace(engine, new Entry(entry.close(), number));
                closeUnlessTrusted(engine, chain, trust, entry.close());
            }
        });
    }

    private static void closeUnlessTrusted(
            SSLEngine engine, X509Certificate[] chain, X509ExtendedTrustManager trust, Consumer<SSLEngine> close) {
        try {
            // Also right for a dialled broker, whose certificate is valid for both uses.
            trust.checkClientTrusted(chain, CertificateCheck.KEY_EXCHANGE);
        } catch (CertificateException e) {
            LOG.info(
                    "Closing a connection of {}, which is no longer trusted: {}",
                    chain[0].getSubjectX500Principal(),
                    e.getMessage());
            close.accept(engine);
        }
    }

    /** Empty before the handshake has ended, and once the connection has. */
    private static X509Certificate[] chain(SSLEngine engine) {
        try {
            return engine.isOutboundDone()
                    ? new X509Certificate[0]
                    : Stream.of(engine.getSession().getPeerCertificates())
                            .map(X509Certificate.class::cast)
                            .toArray(X509Certificate[]::new);
        } catch (SSLPeerUnverifiedException e) {
            return new X509Certificate[0];
        }
    }
}
