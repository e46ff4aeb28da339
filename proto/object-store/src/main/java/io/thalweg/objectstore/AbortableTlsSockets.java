package io.thalweg.objectstore;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * TLS sockets with a linger time. Without one, closing a TLS socket waits for a blocked write, so
 * each upload to a server that has stopped reading would leave a socket and two threads behind.
 */
final class AbortableTlsSockets extends SSLSocketFactory {

    /** Connections are reused only among requests with the same factory. */
    private static final AbortableTlsSockets DEFAULT = new AbortableTlsSockets(null);

    private static final int LINGER_SECONDS = 1;

    private final @Nullable SSLSocketFactory custom;

    private AbortableTlsSockets(@Nullable SSLSocketFactory custom) {
        this.custom = custom;
    }

    /** Trusts the JVM's CAs, and those in a PEM file. */
    static AbortableTlsSockets trusting(@Nullable String bundle) {
        // Only the default context presents the JVM's client certificate.
        if (bundle == null || System.getProperty("javax.net.ssl.keyStore") != null) {
            return DEFAULT;
        }
        String remedy = "check AWS_CA_BUNDLE or the profile's ca_bundle";
        try (InputStream in = Files.newInputStream(Path.of(bundle))) {
            List<Certificate> trusted =
                    new ArrayList<>(CertificateFactory.getInstance("X.509").generateCertificates(in));
            if (trusted.isEmpty()) {
                throw new CertificateException("the file is empty");
            }
            var trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            trust.init((KeyStore) null);
            trusted.addAll(List.of(((X509TrustManager) trust.getTrustManagers()[0]).getAcceptedIssuers()));
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (Certificate certificate : trusted) {
                store.setCertificateEntry("ca" + store.size(), certificate);
            }
            trust.init(store);
            SSLContext tls = SSLContext.getInstance("TLS");
            tls.init(null, trust.getTrustManagers(), null);
            return new AbortableTlsSockets(tls.getSocketFactory());
        } catch (IOException e) {
            throw ObjectStoreException.ofFile(
                    ObjectStoreException.Kind.INVALID_CONFIG, "read", Path.of(bundle), e, remedy);
        } catch (GeneralSecurityException e) {
            throw new IllegalArgumentException(bundle + " is not a PEM file of certificates; " + remedy, e);
        }
    }

    private SSLSocketFactory standard() {
        return custom != null ? custom : HttpsURLConnection.getDefaultSSLSocketFactory();
    }

    private static Socket abortable(Socket socket) throws IOException {
        socket.setSoLinger(true, LINGER_SECONDS);
        return socket;
    }

    @Override
    public Socket createSocket() throws IOException {
        return abortable(standard().createSocket());
    }

    @Override
    public Socket createSocket(Socket tunnel, String host, int port, boolean autoClose) throws IOException {
        return abortable(standard().createSocket(tunnel, host, port, autoClose));
    }

    @Override
    public Socket createSocket(String host, int port) throws IOException {
        return abortable(standard().createSocket(host, port));
    }

    @Override
    public Socket createSocket(InetAddress host, int port) throws IOException {
        return abortable(standard().createSocket(host, port));
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress local, int localPort) throws IOException {
        return abortable(standard().createSocket(host, port, local, localPort));
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress local, int localPort) throws IOException {
        return abortable(standard().createSocket(host, port, local, localPort));
    }

    @Override
    public String[] getDefaultCipherSuites() {
        return standard().getDefaultCipherSuites();
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return standard().getSupportedCipherSuites();
    }
}
