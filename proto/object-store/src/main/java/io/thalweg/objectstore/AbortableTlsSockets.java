package io.thalweg.objectstore;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/**
 * The JVM's default TLS sockets, with a linger time. Without one, closing a TLS socket waits for a blocked write, so
 * each upload to a server that has stopped reading would leave a socket and two threads behind.
 */
final class AbortableTlsSockets extends SSLSocketFactory {

    /** Connections are reused only among requests with the same factory. */
    static final AbortableTlsSockets INSTANCE = new AbortableTlsSockets();

    private static final int LINGER_SECONDS = 1;

    private AbortableTlsSockets() {}

    private static SSLSocketFactory standard() {
        return HttpsURLConnection.getDefaultSSLSocketFactory();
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
