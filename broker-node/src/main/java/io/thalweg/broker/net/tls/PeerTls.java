package io.thalweg.broker.net.tls;

import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.Channel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.thalweg.broker.net.certificate.TlsIdentity;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.stream.tls.ClientTls;
import io.thalweg.stream.tls.Encryption;
import io.thalweg.stream.tls.TlsLibrary;
import java.net.InetSocketAddress;

/** TLS to the peer ports of others: the other end must be a broker, and have the name that was dialled. Thread-safe. */
public final class PeerTls {
    private final TlsIdentity identity;
    private final ClientTls tls;

    /** @param identity among brokers */
    public PeerTls(TlsIdentity identity, TlsLibrary library) {
        this.identity = identity;
        this.tls = new ClientTls(identity::material, identity.rule(), library);
    }

    /** Secures a channel of gRPC that has event loops of NIO. */
    public NettyChannelBuilder secure(NettyChannelBuilder builder) {
        return builder.sslContext(tls)
                .channelFactory(
                        () -> {
                            Channel connection = new NioSocketChannel();
                            connection.pipeline().addLast(new WatchedConnection(identity));
                            return connection;
                        },
                        InetSocketAddress.class);
    }

    /** For direct streams. */
    public Encryption to(Endpoint peer) {
        Encryption encryption = tls.to(peer.host(), peer.port());
        return connection -> {
            SslHandler handler = encryption.handler(connection);
            WatchedConnection.watch(identity, connection, handler.engine());
            return handler;
        };
    }
}
