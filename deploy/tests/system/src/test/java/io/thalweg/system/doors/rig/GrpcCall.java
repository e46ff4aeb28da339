package io.thalweg.system.doors.rig;

import com.google.protobuf.Descriptors;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/** A call over HTTP/2, as a client in any language makes it. */
final class GrpcCall extends Call {
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<byte[]> DETAILS =
            Metadata.Key.of(Verdict.DETAILS_HEADER, Metadata.BINARY_BYTE_MARSHALLER);

    private final ClientCall<byte[], byte[]> call;
    private final boolean oneRequest;

    GrpcCall(ManagedChannel channel, Descriptors.MethodDescriptor method, @Nullable String token) {
        super(method);
        oneRequest = !method.isClientStreaming();
        call = channel.newCall(
                MethodDescriptor.newBuilder(new Bytes(), new Bytes())
                        .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
                        .setFullMethodName(Methods.path(method))
                        .build(),
                CallOptions.DEFAULT);
        Metadata headers = new Metadata();
        if (token != null) {
            headers.put(AUTHORIZATION, "Bearer " + token);
        }
        call.start(new Events(), headers);
        call.request(Integer.MAX_VALUE);
    }

    @Override
    void write(byte[] request) {
        call.sendMessage(request);
        if (oneRequest) {
            call.halfClose();
        }
    }

    @Override
    public void close() {
        if (!oneRequest && !end().isDone()) {
            call.cancel("the test is done with it", null);
        }
    }

    private final class Events extends ClientCall.Listener<byte[]> {
        @Override
        public void onMessage(byte[] message) {
            answered(message);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            ended(Verdict.of(status, trailers.get(DETAILS)));
        }
    }

    private static final class Bytes implements MethodDescriptor.Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new ByteArrayInputStream(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
