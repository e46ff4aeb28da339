package io.thalweg.system.doors.rig;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors;
import io.grpc.Status;
import io.thalweg.proto.v1.StreamControl;
import io.thalweg.proto.v1.StreamEnd;
import io.thalweg.proto.v1.StreamOpening;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A direct stream as docs/design/protocols.md lays it out. Unlike the SDK's, it never falls back to gRPC. */
final class SocketCall extends Call {
    private static final byte[] GREETING = "THALWEG1".getBytes(UTF_8);
    private static final int CONTROL = Integer.MIN_VALUE;

    private final Socket socket;

    SocketCall(Socket socket, Descriptors.MethodDescriptor method, @Nullable String token) {
        super(method);
        this.socket = socket;
        StreamOpening.Builder opening = StreamOpening.newBuilder().setMethod(Methods.path(method));
        if (token != null) {
            opening.addHeadersBuilder().setName("authorization").setValue(ByteString.copyFromUtf8("Bearer " + token));
        }
        Thread reader = new Thread(() -> ended(read()), "direct-stream");
        reader.setDaemon(true);
        reader.start();
        put(GREETING);
        frame(CONTROL, StreamControl.newBuilder().setOpening(opening).build().toByteArray());
    }

    @Override
    void write(byte[] request) {
        frame(0, request);
    }

    private void frame(int flag, byte[] content) {
        put(ByteBuffer.allocate(Integer.BYTES + content.length)
                .putInt(flag | content.length)
                .put(content)
                .array());
    }

    private void put(byte[] bytes) {
        try {
            socket.getOutputStream().write(bytes);
        } catch (IOException closed) {
            // The reader tells why.
            Timing.await(end());
        }
    }

    private Verdict read() {
        try {
            DataInputStream input = new DataInputStream(socket.getInputStream());
            input.readFully(new byte[GREETING.length]);
            while (true) {
                int length = input.readInt();
                byte[] content = input.readNBytes(length & ~CONTROL);
                if (length >= 0) {
                    answered(content);
                } else if (content.length > 0) {
                    return verdictOf(StreamControl.parseFrom(content).getEnd());
                }
            }
        } catch (SocketTimeoutException e) {
            return Verdict.of(Status.DEADLINE_EXCEEDED, null);
        } catch (IOException e) {
            return Verdict.of(Status.UNAVAILABLE.withDescription(e.toString()), null);
        }
    }

    private static Verdict verdictOf(StreamEnd end) {
        byte[] details = end.getTrailersList().stream()
                .filter(header -> header.getName().equals(Verdict.DETAILS_HEADER))
                .map(header -> header.getValue().toByteArray())
                .findFirst()
                .orElse(null);
        return Verdict.of(Status.fromCodeValue(end.getCode()).withDescription(end.getText()), details);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
