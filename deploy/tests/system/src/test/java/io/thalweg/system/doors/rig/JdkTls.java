package io.thalweg.system.doors.rig;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.TlsChannelCredentials;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.stream.tls.TlsMaterial;
import io.thalweg.system.chaos.network.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** The TLS of the JDK, without the SDK. It shows its certificate to whoever asks, and resumes sessions where it may. */
public final class JdkTls {
    private static final byte[] PREFACE_AND_SETTINGS =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(UTF_8);
    private static final int FRAME_HEADER_BYTES = 9;
    private static final int SETTINGS = 4;

    private final KeyManager[] keys;
    private final TrustManager[] trust;
    private final SSLContext context;

    public JdkTls(LocalAuthority trusted, @Nullable IssuedCertificate own) {
        try {
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setCertificateEntry("ca", trusted.own().certificate());
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(store);
            trust = factory.getTrustManagers();
            keys = own == null
                    ? new KeyManager[0]
                    : new KeyManager[] {new TlsMaterial(own.chain(), own.key(), List.of()).keys()};
            context = SSLContext.getInstance("TLS");
            context.init(keys, trust, null);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    SSLContext context() {
        return context;
    }

    ManagedChannel channel(Address address) {
        TlsChannelCredentials.Builder credentials =
                TlsChannelCredentials.newBuilder().trustManager(trust);
        if (keys.length > 0) {
            credentials.keyManager(keys);
        }
        return Grpc.newChannelBuilderForAddress(address.host(), address.port(), credentials.build())
                .directExecutor()
                .disableRetry()
                .build();
    }

    public SSLSocket connect(Address address) throws IOException {
        return connect(address, "TLSv1.3");
    }

    public SSLSocket connect(Address address, String version) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(address.host(), address.port());
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setProtocols(new String[] {version});
        parameters.setApplicationProtocols(new String[] {"h2"});
        socket.setSSLParameters(parameters);
        socket.setSoTimeout((int) Timing.LIMIT.toMillis());
        socket.setTcpNoDelay(true);
        socket.startHandshake();
        return socket;
    }

    /** Whether the port begins HTTP/2. In TLS 1.3 a client's handshake ends before the server has judged it. */
    public boolean isAdmitted(Address address) {
        try (SSLSocket socket = connect(address)) {
            return speaksHttp2(socket);
        } catch (SSLException | SocketException refused) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The certificate that the port shows in a full handshake. */
    public X509Certificate served(Address address) {
        try (SSLSocket socket = connect(address)) {
            socket.getSession().invalidate();
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static boolean speaksHttp2(Socket socket) throws IOException {
        try {
            socket.getOutputStream().write(PREFACE_AND_SETTINGS);
            byte[] header = socket.getInputStream().readNBytes(FRAME_HEADER_BYTES);
            return header.length == FRAME_HEADER_BYTES && header[3] == SETTINGS;
        } catch (SSLException | SocketException refused) {
            return false;
        }
    }

    /** Reads to the end; false if the other side keeps the connection beyond the socket's timeout. */
    public static boolean getsClosed(Socket socket) {
        try {
            socket.getInputStream().readAllBytes();
            return true;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }
}
