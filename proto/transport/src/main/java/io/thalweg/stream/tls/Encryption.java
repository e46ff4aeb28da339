package io.thalweg.stream.tls;

import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;

/** TLS for the direct streams to one other end. */
@FunctionalInterface
public interface Encryption {
    /** The handler for a connection that has just been made. Called on its event loop. */
    SslHandler handler(Channel connection);
}
