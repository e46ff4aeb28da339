package io.thalweg.stream;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.thalweg.proto.v1.CallStreamRequest;
import io.thalweg.proto.v1.CallStreamResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The client's end of one {@linkplain CallStreams call stream}. It takes calls from the server's list of methods until
 * it is retired, and then closes with its last call. Whoever removes a call from the table ends it. Thread-safe.
 */
final class DialledCalls extends ClientCall.Listener<InputStream> {
    /** Below the server's limit, because the server forgets a call only after it has responded. */
    static final int MAX_OPEN_CALLS = CallStreams.MAX_OPEN_CALLS * 3 / 4;

    private static final long PAUSE_AFTER_END_SECONDS = 1;

    /** The server takes no call streams, something between lets none through, or a quota forbids the connection. */
    private static final long PAUSE_AFTER_REFUSAL_SECONDS = 60;

    private final ClientCall<InputStream, InputStream> stream;
    private final CallStreamChannel.Settings settings;
    private final AtomicLong lastNumber = new AtomicLong();

    /** Guarded by this. */
    private final Map<Long, DialledUnaryCall<?, ?>> calls = new HashMap<>();

    private volatile Set<String> methods = Set.of();

    /** Set under the lock when the stream is retired. */
    private volatile @Nullable Deadline replaceable;

    DialledCalls(DirectChannel direct, CallStreamChannel.Settings settings) {
        this.settings = settings;
        this.stream = direct.newCall(
                CallStreams.METHOD, CallOptions.DEFAULT.withOnReadyThreshold(CallStreams.MAX_UNSENT_BYTES));
    }

    void open() {
        var headers = new Metadata();
        headers.merge(settings.headers());
        stream.start(this, headers);
        stream.request(1);
    }

    boolean carries(MethodDescriptor<?, ?> method) {
        return replaceable == null && methods.contains(method.getFullMethodName());
    }

    boolean mayBeReplaced() {
        Deadline from = replaceable;
        return from != null && from.isExpired();
    }

    long nextNumber() {
        return lastNumber.incrementAndGet();
    }

    ScheduledExecutorService timer() {
        return settings.timer();
    }

    /** Returns false, and sends nothing, if the stream cannot take the call. */
    boolean send(DialledUnaryCall<?, ?> call, CallStreamRequest request) {
        int bytes = request.getSerializedSize();
        if (bytes > CallStreams.MAX_REQUEST_BYTES
                || bytes - request.getMessage().size() > Connection.MAX_OPENING_BYTES
                || !stream.isReady()) {
            return false;
        }
        synchronized (this) {
            if (replaceable != null || calls.size() >= MAX_OPEN_CALLS) {
                return false;
            }
            calls.put(request.getCall(), call);
        }
        stream.sendMessage(CallStreams.encode(request));
        return true;
    }

    /** Ends a call before its response, if it is still open. */
    void cancel(long number, Status status) {
        DialledUnaryCall<?, ?> call = remove(number);
        if (call != null) {
            stream.sendMessage(CallStreams.encode(CallStreamRequest.newBuilder()
                    .setCall(number)
                    .setCancel(true)
                    .build()));
            call.close(status, new Metadata());
            closeIfDrained();
        }
    }

    private synchronized @Nullable DialledUnaryCall<?, ?> remove(long number) {
        return calls.remove(number);
    }

    @Override
    public void onMessage(InputStream frame) {
        try {
            receive(CallStreams.decode(frame, CallStreamResponse.parser()));
            stream.request(1);
        } catch (IOException e) {
            stream.cancel("a response could not be read", e);
        }
    }

    private void receive(CallStreamResponse response) {
        DialledUnaryCall<?, ?> call = remove(response.getCall());
        if (call != null) {
            Status status = Status.fromCodeValue(response.getEnd().getCode());
            String text = response.getEnd().getText();
            status = text.isEmpty() ? status : status.withDescription(text);
            Metadata trailers = Headers.decode(response.getEnd().getTrailersList());
            if (!status.isOk() && settings.refusesConnection().test(status, trailers)) {
                retire(PAUSE_AFTER_REFUSAL_SECONDS);
            }
            call.complete(response.hasMessage() ? response.getMessage() : null, status, trailers);
        } else if (response.getDraining()) {
            retire(PAUSE_AFTER_END_SECONDS);
        } else if (response.getMethodsCount() > 0) {
            methods = Set.copyOf(response.getMethodsList());
        }
        closeIfDrained();
    }

    private synchronized void retire(long pauseSeconds) {
        if (replaceable == null) {
            replaceable = Deadline.after(pauseSeconds, TimeUnit.SECONDS);
        }
    }

    private void closeIfDrained() {
        if (replaceable != null && openCalls().isEmpty()) {
            stream.cancel("the stream is drained", null);
        }
    }

    private synchronized List<Long> openCalls() {
        return List.copyOf(calls.keySet());
    }

    /** The status is the stream's own. Its code must not suggest that the server has rejected the open calls. */
    @Override
    public void onClose(Status status, Metadata trailers) {
        retire(methods.isEmpty() ? PAUSE_AFTER_REFUSAL_SECONDS : PAUSE_AFTER_END_SECONDS);
        Status lost = Status.UNAVAILABLE.withDescription(status.getDescription());
        for (long number : openCalls()) {
            DialledUnaryCall<?, ?> call = remove(number);
            if (call != null) {
                call.close(lost, new Metadata());
            }
        }
    }
}
