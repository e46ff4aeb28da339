package io.thalweg.system.doors.rig;

import io.grpc.ManagedChannel;
import io.thalweg.system.chaos.network.Address;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls one port of one broker. A null token means no header. */
public final class Stub implements AutoCloseable {
    /** The two ways in which a port takes streams. */
    public enum Transport {
        GRPC,
        DIRECT
    }

    private final JdkTls tls;
    private final Address address;
    private final ManagedChannel channel;

    public Stub(JdkTls tls, Address address) {
        this.tls = tls;
        this.address = address;
        this.channel = tls.channel(address);
    }

    public Call open(String method, @Nullable String token) {
        return new GrpcCall(channel, Methods.named(method), token);
    }

    public Call open(Transport transport, String method, @Nullable String token) {
        try {
            return transport == Transport.GRPC
                    ? open(method, token)
                    : new SocketCall(tls.connect(address), Methods.named(method), token);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends a message for each line, given in protobuf's text format, and waits for the first answer. */
    public Verdict ask(String method, @Nullable String token, String request) {
        return ask(Transport.GRPC, method, token, request);
    }

    public Verdict ask(Transport transport, String method, @Nullable String token, String request) {
        try (Call call = open(transport, method, token)) {
            Stream.of(request.split("\n", -1)).forEach(call::send);
            return call.verdict();
        }
    }

    /** Makes a call that needs a known user and no more. Refusals take a second, so several may wait together. */
    public CompletableFuture<Verdict> present(@Nullable String token) {
        return open("WhoAmI", token).send("").end();
    }

    public boolean accepts(@Nullable String token) {
        return Timing.await(present(token)).isOk();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
