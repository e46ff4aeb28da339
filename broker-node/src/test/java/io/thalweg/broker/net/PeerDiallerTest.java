package io.thalweg.broker.net;

import io.grpc.ManagedChannel;
import io.thalweg.metadata.model.Endpoint;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.ServerSocket;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class PeerDiallerTest {
    @Test
    void shouldIgnoreTheProxyOfTheJvm() throws Exception {
        ProxySelector original = ProxySelector.getDefault();
        InetAddress loopback = InetAddress.getByName("127.0.0.1");
        EventLoops loops = new EventLoops("test-net", 1, fatal -> {});
        try (var proxy = new ServerSocket(0, 50, loopback);
                var peer = new ServerSocket(0, 50, loopback)) {
            ProxySelector.setDefault(ProxySelector.of(new InetSocketAddress(loopback, proxy.getLocalPort())));
            ManagedChannel channel = new PeerDialler(loops, null, new RecordingFence(null).fence)
                    .builder(new Endpoint("127.0.0.1", peer.getLocalPort()))
                    .build();
            try {
                channel.getState(true);

                peer.setSoTimeout(60_000);
                peer.accept().close();
            } finally {
                channel.shutdownNow().awaitTermination(1, TimeUnit.MINUTES);
            }
        } finally {
            ProxySelector.setDefault(original);
            loops.close();
        }
    }
}
