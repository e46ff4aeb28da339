package io.thalweg.broker.net.certificate;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.bouncycastle.asn1.DERUTF8String;
import org.bouncycastle.asn1.x500.style.IETFUtils;

/**
 * What a certificate of a {@link LocalAuthority} shall say.
 *
 * @param subject a distinguished name, such as {@code CN=alice,O=Shop}
 * @param names DNS names (also with a wildcard), IP addresses and URIs
 */
public record CertificateRequest(String subject, List<String> names, Usage usage, Instant notBefore, Instant notAfter) {
    /** The name that all brokers of {@link #broker} share, by which they know each other. */
    public static final String BROKER_NAME = "broker.thalweg.internal";

    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);
    private static final Duration USUAL_LIFE = Duration.ofDays(365);

    /** What the key may be used for. */
    public enum Usage {
        SERVER,
        CLIENT,
        SERVER_AND_CLIENT,
        AUTHORITY
    }

    /** Copies the names. */
    public CertificateRequest {
        names = List.copyOf(names);
    }

    /** Valid from now on, for a year. */
    public static CertificateRequest of(String commonName, List<String> names, Usage usage) {
        Instant now = Instant.now();
        return new CertificateRequest(
                "CN=" + IETFUtils.valueToString(new DERUTF8String(commonName)),
                names,
                usage,
                now.minus(CLOCK_SKEW),
                now.plus(USUAL_LIFE));
    }

    /** For a broker that is dialled by these hosts; has {@link #BROKER_NAME}, too. */
    public static CertificateRequest broker(List<String> hosts) {
        List<String> names =
                Stream.concat(Stream.of(BROKER_NAME), hosts.stream()).distinct().toList();
        return of(BROKER_NAME, names, Usage.SERVER_AND_CLIENT);
    }

    /** For a client with this user name. */
    public static CertificateRequest client(String user) {
        return of(user, List.of(), Usage.CLIENT);
    }

    /** The same, ending so long from now. */
    public CertificateRequest validFor(Duration life) {
        return valid(notBefore, Instant.now().plus(life));
    }

    /** The same for another time. */
    public CertificateRequest valid(Instant from, Instant until) {
        return new CertificateRequest(subject, names, usage, from, until);
    }
}
