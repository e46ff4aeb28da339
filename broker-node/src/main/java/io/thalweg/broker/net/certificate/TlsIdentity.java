package io.thalweg.broker.net.certificate;

import io.thalweg.broker.net.certificate.CertificateCheck.Problem;
import io.thalweg.broker.net.certificate.CertificateCheck.Role;
import io.thalweg.stream.tls.CertificateRule;
import io.thalweg.stream.tls.TlsFileException;
import io.thalweg.stream.tls.TlsFiles;
import io.thalweg.stream.tls.TlsLibrary;
import io.thalweg.stream.tls.TlsMaterial;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a broker shows and whom it trusts, either towards clients or among brokers. Changed files are taken only if a
 * broker could start with them. Thread-safe, but {@link #poll} is called by one thread.
 */
public final class TlsIdentity {
    private static final Logger LOG = LoggerFactory.getLogger(TlsIdentity.class);

    private final TlsFiles files;
    private final Role role;
    private final List<String> hosts;
    private final OpenConnections connections = new OpenConnections();
    private volatile TlsMaterial material;
    private volatile @Nullable String failure;

    // Of the thread that polls:
    private String taken;
    private String seen;
    private int authorityChanges;
    private @Nullable X509ExtendedTrustManager changedTrust;

    /**
     * Reads and checks the files.
     *
     * @param hosts by which this broker is dialled
     */
    public TlsIdentity(TlsFiles files, Role role, List<String> hosts, Instant now) throws TlsFileException {
        this.files = files;
        this.role = role;
        this.hosts = List.copyOf(hosts);
        this.taken = files.fingerprint();
        this.seen = taken;
        this.material = read(now);
    }

    private TlsMaterial read(Instant now) throws TlsFileException {
        TlsMaterial read = files.read();
        List<Problem> problems = CertificateCheck.problems(read, role, hosts, now);
        if (!problems.isEmpty()) {
            throw new TlsFileException(
                    problems.stream().map(Problem::why).collect(Collectors.joining(" ")),
                    problems.stream().map(Problem::remedy).distinct().collect(Collectors.joining(" ")));
        }
        return read;
    }

    /** What a new connection uses. */
    public TlsMaterial material() {
        return material;
    }

    /** Whether the other end must be a broker. */
    public boolean isAmongBrokers() {
        return role == Role.BROKER;
    }

    /** What is asked of the other end beyond a trusted signature. */
    public CertificateRule rule() {
        return isAmongBrokers()
                ? other -> BrokerCertificates.requireBroker(material.certificate(), other)
                : CertificateRule.ANY;
    }

    /** A context of the JDK for one connection. It knows no earlier session, so it resumes none. */
    public SSLContext newJdkContext() {
        TlsMaterial now = material;
        try {
            SSLContext context = SSLContext.getInstance(TlsLibrary.PROTOCOL);
            context.init(new KeyManager[] {now.keys()}, new TrustManager[] {now.trust(rule())}, null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no " + TlsLibrary.PROTOCOL, e);
        }
    }

    /**
     * Has a connection closed when its other end is no longer trusted.
     *
     * @return to be run when the connection has ended; needless if {@code close} holds nothing of it
     */
    public Runnable watch(SSLEngine engine, Consumer<SSLEngine> close) {
        connections.add(engine, close);
        return () -> connections.remove(engine);
    }

    /** Why the files that are there now are not used, or null if they are. */
    public @Nullable String reloadFailure() {
        return failure;
    }

    /** Whether the last poll found the files that are in use. For the thread that polls. */
    boolean isUpToDate() {
        return seen.equals(taken);
    }

    /** Takes changed files once two polls in a row found them the same: they are not all replaced in one step. */
    public void poll(Instant now) {
        String fingerprint = files.fingerprint();
        if (fingerprint.equals(taken)) {
            failure = null;
        } else if (fingerprint.equals(seen)) {
            reload(fingerprint, now);
        }
        seen = fingerprint;
        if (changedTrust != null) {
            connections.check(authorityChanges, changedTrust);
        }
    }

    private void reload(String fingerprint, Instant now) {
        try {
            TlsMaterial next = read(now);
            requireKnownToOthers(next);
            if (fingerprint.equals(files.fingerprint())) {
                take(next);
                taken = fingerprint;
            }
        } catch (TlsFileException e) {
            if (!e.why().equals(failure)) {
                LOG.warn(
                        "The TLS files for {} have changed and cannot be used; the previous ones remain in use. {}",
                        side(),
                        e.getMessage());
            }
            failure = e.why();
        }
    }

    private void requireKnownToOthers(TlsMaterial next) throws TlsFileException {
        if (isAmongBrokers() && !BrokerCertificates.isBroker(material.certificate(), next.certificate())) {
            throw new TlsFileException(
                    "The new certificate has none of the names " + BrokerCertificates.names(material.certificate())
                            + ", so the other brokers would reject it.",
                    "To change the common name, first give all brokers certificates with both names.");
        }
    }

    private void take(TlsMaterial next) {
        if (!next.authorities().containsAll(material.authorities())) {
            authorityChanges++;
        }
        if (authorityChanges > 0) {
            changedTrust = next.trust(rule());
        }
        material = next;
        failure = null;
        LOG.info(
                "Reloaded the TLS files for {}: certificate valid until {}, CAs: {}",
                side(),
                next.certificate().getNotAfter().toInstant(),
                next.authorities().size());
    }

    private String side() {
        return isAmongBrokers() ? "brokers" : "clients";
    }
}
