package io.thalweg.broker.net.certificate;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A handshake of a broker with itself, in memory. The JDK's first one takes many times as long as later ones; on a
 * starved machine, voters would give their first connections up before it has ended.
 */
public final class HandshakeRehearsal {
    private static final Logger LOG = LoggerFactory.getLogger(HandshakeRehearsal.class);
    private static final int BUFFER_BYTES = 64 << 10;

    /** Each end writes and reads one record a round, and a handshake has about ten. */
    private static final int ROUNDS = 32;

    private HandshakeRehearsal() {}

    /** Returns whether the handshake succeeded. A failure only costs the head start. */
    public static boolean run(TlsIdentity identity) {
        SSLEngine client = identity.newJdkContext().createSSLEngine();
        SSLEngine server = identity.newJdkContext().createSSLEngine();
        client.setUseClientMode(true);
        server.setUseClientMode(false);
        server.setNeedClientAuth(true);
        ByteBuffer toServer = ByteBuffer.allocate(BUFFER_BYTES);
        ByteBuffer toClient = ByteBuffer.allocate(BUFFER_BYTES);
        try {
            for (int round = 0; round < ROUNDS; round++) {
                step(client, toClient, toServer);
                step(server, toServer, toClient);
            }
            return server.getSession().getPeerCertificates().length > 0;
        } catch (SSLException e) {
            LOG.debug("The warm-up TLS handshake failed", e);
            return false;
        }
    }

    private static void step(SSLEngine end, ByteBuffer in, ByteBuffer out) throws SSLException {
        end.wrap(ByteBuffer.allocate(0), out);
        end.unwrap(in.flip(), ByteBuffer.allocate(end.getSession().getApplicationBufferSize()));
        in.compact();
        for (Runnable task = end.getDelegatedTask(); task != null; task = end.getDelegatedTask()) {
            task.run();
        }
    }
}
