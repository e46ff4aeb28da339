package io.thalweg.stream.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * One certificate, shown whichever authorities the other end names: a wrong one is then refused with its reason,
 * instead of being left out in silence.
 */
final class OwnKey extends X509ExtendedKeyManager {
    private final List<X509Certificate> chain;
    private final @Nullable PrivateKey key;
    private final @Nullable String alias;

    OwnKey(List<X509Certificate> chain, @Nullable PrivateKey key) {
        this.chain = chain;
        this.key = key;
        this.alias = key == null ? null : "own";
    }

    @Override
    public String[] getClientAliases(String type, Principal[] issuers) {
        return Stream.ofNullable(alias).toArray(String[]::new);
    }

    @Override
    public @Nullable String chooseClientAlias(String[] types, Principal[] issuers, Socket socket) {
        return alias;
    }

    @Override
    public @Nullable String chooseEngineClientAlias(String[] types, Principal[] issuers, SSLEngine engine) {
        return alias;
    }

    @Override
    public String[] getServerAliases(String type, Principal[] issuers) {
        return Stream.ofNullable(alias).toArray(String[]::new);
    }

    @Override
    public @Nullable String chooseServerAlias(String type, Principal[] issuers, Socket socket) {
        return alias;
    }

    @Override
    public @Nullable String chooseEngineServerAlias(String type, Principal[] issuers, SSLEngine engine) {
        return alias;
    }

    @Override
    public X509Certificate[] getCertificateChain(String name) {
        return chain.toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String name) {
        return key;
    }
}
