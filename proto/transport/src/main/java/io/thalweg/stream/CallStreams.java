package io.thalweg.stream;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.BindableService;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The call stream: a direct stream that carries numbered unary calls. It is only a transport. The server starts each
 * call with its own headers and deadline, through the same interceptors as a call of gRPC, so the stream itself needs
 * no credential and grants nothing. {@link CallStreamChannel} is the client's end.
 */
public final class CallStreams {
    private static final String SERVICE = "thalweg.v1.CallStreamService";

    /** Only for a {@link StreamPort}. Behind a proxy, each call must remain a request that the proxy can see. */
    public static final String METHOD_NAME = SERVICE + "/Calls";

    static final MethodDescriptor<InputStream, InputStream> METHOD = MethodDescriptor.newBuilder(
                    new Unparsed(), new Unparsed())
            .setType(MethodDescriptor.MethodType.BIDI_STREAMING)
            .setFullMethodName(METHOD_NAME)
            .build();

    /** A larger request would delay the calls behind it, and gains little. */
    static final int MAX_REQUEST_BYTES = 64 << 10;

    /** An end with this many unsent bytes takes no further call. */
    static final int MAX_UNSENT_BYTES = 1 << 20;

    static final int MAX_OPEN_CALLS = 1_000;

    private CallStreams() {}

    /**
     * Returns the service for a {@link StreamPort}.
     *
     * @param services with all their interceptors
     * @param names full names of the unary methods to carry. They run on the event loop, and must never block
     */
    public static ServerServiceDefinition serve(List<BindableService> services, Set<String> names) {
        Map<String, ServerMethodDefinition<?, ?>> methods = StreamPort.methodsOf(services, names, List.of());
        return ServerServiceDefinition.builder(SERVICE)
                .addMethod(
                        METHOD,
                        (stream, headers) -> new AcceptedCalls(
                                        methods,
                                        stream,
                                        headers,
                                        Objects.requireNonNull(AcceptedStream.CONNECTION.get()))
                                .start())
                .build();
    }

    static InputStream encode(MessageLite frame) {
        byte[] bytes = frame.toByteArray();
        return new HeldMessage(bytes, bytes.length);
    }

    /** The result shares the memory of the frame. */
    static <T> T decode(InputStream frame, Parser<T> parser) throws IOException {
        CodedInputStream input =
                UnsafeByteOperations.unsafeWrap(HeldMessage.contentOf(frame)).newCodedInput();
        input.enableAliasing(true);
        return parser.parseFrom(input);
    }

    /** Reads and closes a marshaled message. */
    static ByteString bytesOf(InputStream message) {
        try (message) {
            return message instanceof KnownLength
                    ? UnsafeByteOperations.unsafeWrap(HeldMessage.contentOf(message))
                    : ByteString.readFrom(message);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static InputStream streamOf(ByteString message) {
        return new HeldMessage(message.toByteArray(), message.size());
    }

    private static final class Unparsed implements MethodDescriptor.Marshaller<InputStream> {
        @Override
        public InputStream stream(InputStream message) {
            return message;
        }

        @Override
        public InputStream parse(InputStream message) {
            return message;
        }
    }
}
