package io.thalweg.testkit;

import io.thalweg.broker.net.certificate.IssuedCertificate;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLServerSocket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows a certificate with which no broker would start, on a free port of loopback. */
final class HandshakeServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(HandshakeServer.class);

    private final SSLServerSocket port;

    HandshakeServer(IssuedCertificate own, String protocol) throws Exception {
        KeyStore store = KeyStore.getInstance("JKS");
        store.load(null, null);
        store.setKeyEntry("own", own.key(), new char[0], own.chain().toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
        keys.init(store, new char[0]);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(keys.getKeyManagers(), null, null);
        port = (SSLServerSocket)
                context.getServerSocketFactory().createServerSocket(0, 10, InetAddress.getByName("127.0.0.1"));
        port.setEnabledProtocols(new String[] {protocol});
        new Thread(this::serve, "handshakes").start();
    }

    private void serve() {
        while (!port.isClosed()) {
            try (Socket client = port.accept()) {
                client.getInputStream().readAllBytes();
            } catch (IOException e) {
                LOG.trace("a handshake failed, as it should", e);
            }
        }
    }

    String address() {
        return "127.0.0.1:" + port.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        port.close();
    }
}
