package io.thalweg.broker.net.certificate;

import io.thalweg.stream.tls.TlsLibrary;
import io.thalweg.stream.tls.TlsMaterial;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/** A client on the JDK's sockets, which resumes a session if it can. */
public final class TlsProbe {
    private static final byte[] HTTP2 =
            "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0".getBytes(StandardCharsets.US_ASCII);
    private static final int SETTINGS = 4;

    private final SSLContext context;
    private final AtomicInteger fullHandshakes = new AtomicInteger();

    public TlsProbe(@Nullable IssuedCertificate own) throws GeneralSecurityException {
        this(own, TlsLibrary.PROTOCOL);
    }

    public TlsProbe(@Nullable IssuedCertificate own, String protocol) throws GeneralSecurityException {
        TlsMaterial material = TestCertificates.material(own);
        context = SSLContext.getInstance(protocol);
        context.init(
                new KeyManager[] {material.keys()},
                new TrustManager[] {material.trust(shown -> fullHandshakes.incrementAndGet())},
                null);
    }

    public int fullHandshakes() {
        return fullHandshakes.get();
    }

    public SSLSocket connect(int port) throws IOException {
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(TestCertificates.HOST, port);
        socket.setSoTimeout(20_000);
        socket.setTcpNoDelay(true);
        return socket;
    }

    public boolean getsInto(int port) throws IOException {
        try (Socket socket = connect(port)) {
            return isServed(socket);
        }
    }

    public static boolean plaintextGetsInto(int port) throws IOException {
        try (Socket socket = new Socket(TestCertificates.HOST, port)) {
            return isServed(socket);
        }
    }

    /** Whether the other end begins HTTP/2. */
    public static boolean isServed(Socket socket) throws IOException {
        try {
            socket.getOutputStream().write(HTTP2);
            byte[] head = socket.getInputStream().readNBytes(4);
            return head.length == 4 && head[3] == SETTINGS;
        } catch (SSLException | SocketException e) {
            return false;
        }
    }
}
