package io.thalweg.client.internal.rpc;

import com.google.protobuf.ByteOutput;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Parser;
import com.google.protobuf.UnsafeByteOperations;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchResponse;
import io.thalweg.proto.v1.FetchServiceGrpc;
import io.thalweg.stream.HeldMessage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Parses what a fetch brings with one copy: network buffers into one array, in which the batches then stay. */
final class FetchMarshaller<T> implements MethodDescriptor.Marshaller<T> {
    // On the wire, these are the generated methods.
    static final MethodDescriptor<FetchCommand, FetchEvent> STREAM =
            of(FetchServiceGrpc.getFetchStreamMethod(), FetchEvent.parser());
    static final MethodDescriptor<FetchRequest, FetchResponse> UNARY =
            of(FetchServiceGrpc.getFetchMethod(), FetchResponse.parser());

    private final MethodDescriptor.Marshaller<T> generated;
    private final Parser<T> parser;

    private FetchMarshaller(MethodDescriptor.Marshaller<T> generated, Parser<T> parser) {
        this.generated = generated;
        this.parser = parser;
    }

    private static <Q, T> MethodDescriptor<Q, T> of(MethodDescriptor<Q, T> method, Parser<T> parser) {
        return method.toBuilder(
                        method.getRequestMarshaller(), new FetchMarshaller<>(method.getResponseMarshaller(), parser))
                .build();
    }

    /** Returns a buffer whose position and limit are indexes of its array. */
    static ByteBuffer batchesOf(FetchResponse response) {
        ByteString batches = response.getBatches();
        Window window = new Window();
        try {
            UnsafeByteOperations.unsafeWriteTo(batches, window);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        byte[] bytes = window.bytes;
        return bytes == null || window.length != batches.size()
                ? ByteBuffer.wrap(batches.toByteArray())
                : ByteBuffer.wrap(bytes, window.offset, window.length);
    }

    @Override
    public InputStream stream(T value) {
        return generated.stream(value);
    }

    @Override
    public T parse(InputStream stream) {
        try {
            CodedInputStream input = UnsafeByteOperations.unsafeWrap(HeldMessage.contentOf(stream))
                    .newCodedInput();
            input.enableAliasing(true);
            return parser.parseFrom(input);
        } catch (IOException e) {
            throw Status.INTERNAL
                    .withDescription("invalid message of a fetch")
                    .withCause(e)
                    .asRuntimeException();
        }
    }

    /** Sees where the bytes of a byte string lie. */
    private static final class Window extends ByteOutput {
        private byte @Nullable [] bytes;
        private int offset;
        private int length;

        @Override
        public void write(byte value) {
            length++;
        }

        @Override
        public void write(byte[] value, int from, int count) {
            writeLazy(value, from, count);
        }

        @Override
        public void writeLazy(byte[] value, int from, int count) {
            bytes = value;
            offset = from;
            length = count;
        }

        @Override
        public void write(ByteBuffer value) {
            writeLazy(value);
        }

        @Override
        public void writeLazy(ByteBuffer value) {
            if (value.hasArray()) {
                writeLazy(value.array(), value.arrayOffset() + value.position(), value.remaining());
            }
        }
    }
}
