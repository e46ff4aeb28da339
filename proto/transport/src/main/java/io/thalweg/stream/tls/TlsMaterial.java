package io.thalweg.stream.tls;

import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * What the files of one end held at one time. A renewal makes a new one, so no handshake mixes old and new.
 *
 * @param chain its own certificate first; empty for an end without one
 * @param key of that certificate
 * @param authorities whom it trusts
 */
public record TlsMaterial(
        List<X509Certificate> chain, @Nullable PrivateKey key, List<X509Certificate> authorities) {
    /** Copies the lists. */
    public TlsMaterial {
        chain = List.copyOf(chain);
        authorities = List.copyOf(authorities);
    }

    /** Its own certificate; only for an end that has one. */
    public X509Certificate certificate() {
        return chain.get(0);
    }

    /** Shows the chain, if there is one, to whoever asks. */
    public X509ExtendedKeyManager keys() {
        return new OwnKey(chain, key);
    }

    /** Trusts what the authorities have signed and the rule accepts; without authorities, nobody. */
    public X509ExtendedTrustManager trust(CertificateRule rule) {
        return Trust.in(authorities, rule);
    }

    @Override
    public String toString() {
        return "TlsMaterial["
                + (chain.isEmpty() ? "no certificate" : certificate().getSubjectX500Principal()) + "]";
    }
}
