package io.thalweg.system.doors.rig;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.Descriptors;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** One call without the SDK: nothing is retried, refreshed or checked beforehand. One thread sends and takes. */
public abstract class Call implements AutoCloseable {
    private final Descriptors.MethodDescriptor method;
    /** An empty one follows the last. */
    private final BlockingQueue<Optional<byte[]>> answers = new LinkedBlockingQueue<>();

    private final CompletableFuture<Verdict> end = new CompletableFuture<>();

    Call(Descriptors.MethodDescriptor method) {
        this.method = method;
    }

    abstract void write(byte[] request);

    @Override
    public abstract void close();

    final void answered(byte[] answer) {
        answers.add(Optional.of(answer));
    }

    final void ended(Verdict verdict) {
        end.complete(verdict);
        answers.add(Optional.empty());
    }

    public final Call send(Message request) {
        write(request.toByteArray());
        return this;
    }

    /** Sends a request that is given in protobuf's text format. */
    public final Call send(String text) {
        try {
            DynamicMessage.Builder request = DynamicMessage.newBuilder(method.getInputType());
            TextFormat.merge(text, request);
            return send(request.build());
        } catch (TextFormat.ParseException e) {
            throw new IllegalArgumentException(text, e);
        }
    }

    /** The next answer, which must come. */
    public final byte[] answer() {
        return next().orElseThrow(() -> new AssertionError(method.getName() + " ended with " + end.join()));
    }

    /** What became of the next request: the error within its answer, or the status if no answer comes. */
    public final Verdict verdict() {
        return next().map(this::errorWithin).orElseGet(end::join);
    }

    public final CompletableFuture<Verdict> end() {
        return end;
    }

    private Optional<byte[]> next() {
        try {
            return requireNonNull(
                    answers.poll(Timing.LIMIT.toSeconds(), TimeUnit.SECONDS), method.getName() + " hangs");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }

    private Verdict errorWithin(byte[] answer) {
        try {
            for (Object value : DynamicMessage.parseFrom(method.getOutputType(), answer)
                    .getAllFields()
                    .values()) {
                if (value instanceof Message part
                        && part.getDescriptorForType().getFullName().equals("google.rpc.Status")) {
                    return Verdict.parse(part.toByteArray());
                }
            }
            return Verdict.OK;
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
    }
}
