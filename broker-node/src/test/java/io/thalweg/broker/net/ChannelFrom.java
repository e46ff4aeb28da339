package io.thalweg.broker.net;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;

/** A connection from a named host. It has no socket. */
final class ChannelFrom extends EmbeddedChannel {

    private final String host;

    ChannelFrom(String host) {
        this.host = host;
    }

    @Override
    protected SocketAddress remoteAddress0() {
        return InetSocketAddress.createUnresolved(host, 1);
    }
}
