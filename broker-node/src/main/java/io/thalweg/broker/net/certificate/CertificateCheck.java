package io.thalweg.broker.net.certificate;

import io.thalweg.stream.tls.CertificateRule;
import io.thalweg.stream.tls.TlsMaterial;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.ECPublicKey;
import java.security.interfaces.RSAPublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/** What a broker asks of its certificates at the start and of each renewal. So does {@code cert check}. */
public final class CertificateCheck {
    /** The key exchange of TLS 1.3, as trust managers are told it. */
    static final String KEY_EXCHANGE = "UNKNOWN";

    private static final int FEWEST_RSA_BITS = 2_048;
    private static final Set<Integer> CURVE_BITS = Set.of(256, 384);

    private final TlsMaterial material;
    private final Role role;
    private final List<Problem> problems = new ArrayList<>();

    /** What a certificate is for. */
    public enum Role {
        /** Shown to other brokers, and maybe to clients. Its own authorities must have signed it. */
        BROKER,
        /** Shown to clients only. Its authorities are those of clients, and need not have signed it. */
        SERVER,
        /** Shown by a client. The authorities, if there are any, must have signed it. */
        CLIENT
    }

    /** Why a certificate cannot be used, and what to do; whole sentences. */
    public record Problem(String why, String remedy) {}

    private CertificateCheck(TlsMaterial material, Role role) {
        this.material = material;
        this.role = role;
    }

    /**
     * All that is wrong with a certificate; {@code TlsFiles.read} has checked its key.
     *
     * @param hosts by which others dial its owner
     */
    public static List<Problem> problems(TlsMaterial material, Role role, Collection<String> hosts, Instant now) {
        CertificateCheck check = new CertificateCheck(material, role);
        material.chain().forEach(link -> check.checkTime(link, now));
        check.checkKey();
        check.checkUses();
        // The JDK would only repeat those problems, in worse words.
        if (check.problems.isEmpty() && role != Role.SERVER) {
            check.checkSignature();
        }
        check.checkNames(hosts);
        return List.copyOf(check.problems);
    }

    private void checkTime(X509Certificate link, Instant now) {
        Instant begin = link.getNotBefore().toInstant();
        Instant end = link.getNotAfter().toInstant();
        if (now.isAfter(end)) {
            add(link, "expired at " + end, "Renew it.");
        } else if (now.isBefore(begin)) {
            add(link, "is not valid before " + begin, "Check the clocks of this machine and of the issuer.");
        }
    }

    private void checkKey() {
        PublicKey key = material.certificate().getPublicKey();
        boolean usable = key instanceof RSAPublicKey rsa
                ? rsa.getModulus().bitLength() >= FEWEST_RSA_BITS
                : key instanceof ECPublicKey ec
                        && CURVE_BITS.contains(ec.getParams().getOrder().bitLength());
        if (!usable) {
            add(
                    "has a key that is weak or that not all TLS libraries accept",
                    "Use ECDSA P-256 or P-384, or RSA with at least 2048 bits.");
        }
    }

    private void checkUses() {
        if (role != Role.CLIENT && !BrokerCertificates.allows(material.certificate(), BrokerCertificates.SERVER_USE)) {
            add("is not valid for server use", "Issue it with the extended key usage serverAuth.");
        }
        if (role != Role.SERVER && !BrokerCertificates.allows(material.certificate(), BrokerCertificates.CLIENT_USE)) {
            add(
                    "is not valid for client use",
                    "Issue it with the extended key usage clientAuth"
                            + (role == Role.BROKER
                                    ? ", or set peer.tls.* to a second certificate for connections between brokers."
                                    : "."));
        }
    }

    private void checkSignature() {
        if (material.authorities().isEmpty()) {
            if (role == Role.BROKER) {
                add("is configured without a CA, which brokers need to verify each other", "Set tls.ca.");
            }
            return;
        }
        try {
            material.trust(CertificateRule.ANY)
                    .checkClientTrusted(material.chain().toArray(X509Certificate[]::new), KEY_EXCHANGE);
        } catch (CertificateException e) {
            add(
                    "is not accepted by the trusted CAs (" + e.getMessage() + ")",
                    "Add its issuer " + material.certificate().getIssuerX500Principal()
                            + " to the CA file, or append the intermediate certificates to its file.");
        }
    }

    private void checkNames(Collection<String> hosts) {
        CertificateNames names = CertificateNames.of(material.certificate());
        hosts.stream()
                .distinct()
                .filter(host -> !names.covers(host))
                .forEach(host -> add(
                        "does not cover " + host + ", only " + names.all(),
                        "Issue it with the subject alternative name "
                                + (CertificateNames.isAddress(host) ? "IP:" : "DNS:") + host
                                + ", or advertise a name that the certificate covers."));
        if (role == Role.BROKER
                && BrokerCertificates.names(material.certificate()).isEmpty()) {
            add(
                    "has no DNS or URI name by which brokers could identify each other",
                    "Give the certificates of all brokers one name in common, such as DNS:"
                            + CertificateRequest.BROKER_NAME + ".");
        }
    }

    private void add(String fault, String remedy) {
        add(material.certificate(), fault, remedy);
    }

    private void add(X509Certificate link, String fault, String remedy) {
        problems.add(new Problem("The certificate " + link.getSubjectX500Principal() + " " + fault + ".", remedy));
    }
}
