package io.thalweg.broker.credential;

import io.thalweg.broker.config.OidcSettings;
import io.thalweg.broker.config.SsoSettings;
import io.thalweg.broker.security.authentication.jwt.ProviderMetadata;
import io.thalweg.codec.hash.HashFunction;
import io.thalweg.stream.deadline.BoundedCall;
import io.thalweg.stream.tls.Pem;
import io.thalweg.stream.tls.TlsFileException;
import java.io.ByteArrayOutputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.text.ParseException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/**
 * The server that has an issuer's keys. Its CAs and the bearer token for it are read for each request, since
 * Kubernetes renews both. Redirects are not followed, so the token goes to the configured host only.
 */
final class KeyServer {

    private static final int TIMEOUT_MILLIS = 5_000;
    private static final Duration DEADLINE = Duration.ofSeconds(15);

    private final URI url;
    /** If set, {@link #url} is this issuer's discovery document, which names the keys. */
    private final @Nullable String discoveredIssuer;

    private final @Nullable Path authorities;
    private final String prefix;
    private final String authoritiesSetting;
    private final @Nullable Path tokenFile;

    KeyServer(OidcSettings settings) {
        this.url = settings.keys();
        this.discoveredIssuer = null;
        this.authorities = settings.keysAuthorities();
        this.prefix = "oidc";
        this.authoritiesSetting = "oidc.keys.ca";
        this.tokenFile = settings.keysTokenFile();
    }

    KeyServer(SsoSettings settings) {
        this("sso", settings.issuer(), settings.authorities());
    }

    /** Finds the keys by discovery. The settings of the issuer begin with the prefix. */
    KeyServer(String prefix, String issuer, @Nullable Path authorities) {
        this.url = ProviderMetadata.location(issuer);
        this.discoveredIssuer = issuer;
        this.authorities = authorities;
        this.prefix = prefix;
        this.authoritiesSetting = prefix + ".ca";
        this.tokenFile = null;
    }

    /** Identifies the address. It is a hash, because the query of a URL may hold a secret. */
    String source() {
        return HexFormat.of().formatHex(HashFunction.SHA_256.hash(url.toString()));
    }

    /** Throws if a file that requests need cannot be used. Connects to nothing. */
    void checkFiles() throws IOException {
        request(url);
    }

    /** Gets the key set. Blocks for at most 15 s, or twice as long with discovery. */
    String fetch() throws IOException, ParseException {
        return get(discoveredIssuer == null ? url : discoverKeys());
    }

    private URI discoverKeys() throws IOException, ParseException {
        ProviderMetadata provider = ProviderMetadata.parse(get(url));
        if (!provider.issuer().toString().equals(discoveredIssuer)) {
            throw new IOException("The provider's issuer is %.200s, and %s.issuer must match it exactly."
                    .formatted(provider.issuer(), prefix));
        }
        URI keys = provider.keys();
        if (!SsoSettings.isSecure(keys) || ("https".equals(url.getScheme()) && !"https".equals(keys.getScheme()))) {
            throw new IOException("The provider's jwks_uri is not an https URL.");
        }
        return keys;
    }

    private String get(URI address) throws IOException {
        HttpURLConnection request = request(address);
        return new BoundedCall(DEADLINE).run(() -> exchange(request), request::disconnect);
    }

    private static String exchange(HttpURLConnection request) throws IOException {
        try {
            int status = request.getResponseCode();
            if (status != HttpURLConnection.HTTP_OK) {
                throw new IOException("The server responded with HTTP status " + status + ".");
            }
            return body(request.getInputStream());
        } finally {
            request.disconnect();
        }
    }

    private HttpURLConnection request(URI address) throws IOException {
        HttpURLConnection request = (HttpURLConnection) address.toURL().openConnection();
        request.setConnectTimeout(TIMEOUT_MILLIS);
        request.setReadTimeout(TIMEOUT_MILLIS);
        request.setInstanceFollowRedirects(false);
        // The API server of Kubernetes answers 406 without the first type.
        request.setRequestProperty("Accept", "application/jwk-set+json, application/json");
        request.setRequestProperty("Connection", "close");
        if (authorities != null && request instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(trusting(authorities).getSocketFactory());
        }
        if (tokenFile != null) {
            String token = SmallFile.read(tokenFile, "oidc.keys.token.file");
            if (!token.matches("[!-~]+")) {
                throw new IOException("The file specified by oidc.keys.token.file must contain exactly one token.");
            }
            request.setRequestProperty("Authorization", "Bearer " + token);
        }
        return request;
    }

    private SSLContext trusting(Path authorities) throws IOException {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate authority : Pem.certificates(authorities)) {
                store.setCertificateEntry("authority-" + store.size(), authority);
            }
            TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init(store);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, trust.getTrustManagers(), null);
            return context;
        } catch (TlsFileException | GeneralSecurityException e) {
            String file = "The file specified by " + authoritiesSetting;
            // A path that names no file may be a secret that was set by mistake, so the error must not contain it.
            throw Files.exists(authorities)
                    ? new IOException(file + " must contain PEM certificates. " + e.getMessage(), e)
                    : new FileNotFoundException(file + " does not exist.");
        }
    }

    private static String body(InputStream answer) throws IOException {
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        byte[] piece = new byte[8 << 10];
        for (int count = answer.read(piece); count >= 0; count = answer.read(piece)) {
            body.write(piece, 0, count);
            if (body.size() > SmallFile.MOST_BYTES || System.nanoTime() - deadline > 0) {
                throw new IOException("The server's response is larger than 1 MiB, or took longer than 5 s.");
            }
        }
        return body.toString(StandardCharsets.UTF_8);
    }
}
