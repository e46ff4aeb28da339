package io.thalweg.broker.net.certificate;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The subject alternative names of a certificate. Its common name names no host.
 *
 * @param dns in lower case
 */
public record CertificateNames(List<String> dns, List<String> addresses, List<String> uris) {
    private static final int DNS = 2;
    private static final int URI = 6;
    private static final int ADDRESS = 7;
    private static final Pattern LITERAL =
            Pattern.compile("\\d{1,3}(\\.\\d{1,3}){3}|\\p{XDigit}*:[\\p{XDigit}:.]*(%\\w+)?");

    /** None, if they cannot be decoded. */
    public static CertificateNames of(X509Certificate certificate) {
        List<String> dns = names(certificate, DNS).stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .toList();
        return new CertificateNames(dns, names(certificate, ADDRESS), names(certificate, URI));
    }

    private static List<String> names(X509Certificate certificate, int type) {
        try {
            return Stream.ofNullable(certificate.getSubjectAlternativeNames())
                    .flatMap(Collection::stream)
                    .filter(entry -> entry.get(0).equals(type))
                    .map(entry -> String.valueOf(entry.get(1)))
                    .toList();
        } catch (CertificateParsingException e) {
            return List.of();
        }
    }

    /** All of them, for people. */
    public List<String> all() {
        return Stream.of(dns, addresses, uris).flatMap(List::stream).toList();
    }

    /** Whether who dials this host accepts them. A wildcard stands for exactly one label, the first. */
    public boolean covers(String host) {
        if (isAddress(host)) {
            return addresses.stream().anyMatch(address -> isSameAddress(address, host));
        }
        String name = (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
        int dot = name.indexOf('.');
        return dns.contains(name) || (dot > 0 && dns.contains("*" + name.substring(dot)));
    }

    static boolean isAddress(String host) {
        return LITERAL.matcher(host).matches();
    }

    private static boolean isSameAddress(String one, String other) {
        try {
            return isAddress(one) && InetAddress.getByName(one).equals(InetAddress.getByName(other));
        } catch (UnknownHostException e) {
            return false;
        }
    }
}
