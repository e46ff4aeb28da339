package io.thalweg.stream;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import io.thalweg.proto.v1.CallStreamRequest;
import io.thalweg.proto.v1.CallStreamResponse;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The server's end of one {@linkplain CallStreams call stream}. It has the limits that a port puts on a connection of
 * gRPC: on open calls, headers, cancellations, rejected credentials and idle time. It reads no request while the client
 * leaves responses unread. For the event loop, except where noted.
 */
final class AcceptedCalls extends ServerCall.Listener<InputStream> {
    static final int MAX_REJECTIONS = 100;
    static final int MAX_CANCELLATIONS = 2_000;

    private static final long CANCELLATION_WINDOW_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final long IDLE_MINUTES = 10;

    /** For the open calls, after the client was told to leave. */
    private static final long DRAIN_SECONDS = 30;

    private final Map<String, ServerMethodDefinition<?, ?>> methods;
    private final ServerCall<InputStream, InputStream> stream;
    private final Metadata commonHeaders;
    private final Connection connection;
    private final EventExecutor loop;
    private final Map<Long, AcceptedUnaryCall<?, ?>> calls = new HashMap<>();

    /** The calls that were refused or had a bad credential since the last success. */
    private final AtomicInteger rejections = new AtomicInteger();

    private @Nullable Future<?> timer;
    private long windowStartNanos;
    private int cancellations;
    private boolean used;
    private boolean paused;
    private boolean draining;
    private boolean over;

    AcceptedCalls(
            Map<String, ServerMethodDefinition<?, ?>> methods,
            ServerCall<InputStream, InputStream> stream,
            Metadata commonHeaders,
            Connection connection) {
        this.methods = methods;
        this.stream = stream;
        this.commonHeaders = commonHeaders;
        this.connection = connection;
        this.loop = connection.outgoing().loop();
        this.windowStartNanos = loop.ticker().nanoTime();
    }

    AcceptedCalls start() {
        connection.limit(CallStreams.MAX_REQUEST_BYTES);
        connection.onShutdown(this::drain);
        stream.setOnReadyThreshold(CallStreams.MAX_UNSENT_BYTES);
        send(CallStreamResponse.newBuilder().addAllMethods(methods.keySet()).build());
        timer = loop.scheduleWithFixedDelay(this::drainIfIdle, IDLE_MINUTES, IDLE_MINUTES, TimeUnit.MINUTES);
        stream.request(1);
        return this;
    }

    @Override
    public void onMessage(InputStream frame) {
        try {
            CallStreamRequest request = CallStreams.decode(frame, CallStreamRequest.parser());
            if (request.getCancel()) {
                cancel(request.getCall());
            } else {
                begin(request);
            }
        } catch (IOException | IllegalArgumentException e) {
            end(Status.INVALID_ARGUMENT.withDescription("an invalid request on a call stream: " + e.getMessage()));
        }
        paused = true;
        onReady();
    }

    @Override
    public void onReady() {
        if (paused && stream.isReady()) {
            paused = false;
            stream.request(1);
        }
    }

    private void begin(CallStreamRequest request) throws IOException {
        long number = request.getCall();
        if (number == 0 || calls.containsKey(number)) {
            throw new IOException("the number " + number + " is in use");
        }
        used = true;
        ServerMethodDefinition<?, ?> method = methods.get(request.getMethod());
        if (method == null) {
            refuse(number, Status.UNIMPLEMENTED.withDescription("the call stream does not carry this method"));
        } else if (calls.size() >= CallStreams.MAX_OPEN_CALLS || rejections.get() >= MAX_REJECTIONS) {
            refuse(number, Status.RESOURCE_EXHAUSTED.withDescription("too many open or rejected calls on one stream"));
        } else if (request.getSerializedSize() - request.getMessage().size() > Connection.MAX_OPENING_BYTES) {
            throw new IOException("its headers are too large");
        } else {
            start(method, request);
        }
    }

    private <Q, A> void start(ServerMethodDefinition<Q, A> method, CallStreamRequest request) {
        Metadata headers = Headers.decode(request.getHeadersList());
        headers.merge(commonHeaders);
        var call = new AcceptedUnaryCall<>(this, method.getMethodDescriptor(), request);
        calls.put(request.getCall(), call);
        call.start(method.getServerCallHandler(), headers);
    }

    private void refuse(long number, Status status) {
        sendRejection(CallStreamResponse.newBuilder()
                .setCall(number)
                .setEnd(AcceptedStream.end(status, new Metadata()).getEnd())
                .build());
    }

    /** A cancellation frees the call's place, but its work may continue. */
    private void cancel(long number) {
        long now = loop.ticker().nanoTime();
        if (now - windowStartNanos > CANCELLATION_WINDOW_NANOS) {
            windowStartNanos = now;
            cancellations = 0;
        }
        AcceptedUnaryCall<?, ?> call = calls.get(number);
        if (call != null) {
            call.cancel();
        }
        if (++cancellations > MAX_CANCELLATIONS) {
            end(Status.RESOURCE_EXHAUSTED.withDescription("too many cancellations on one stream"));
        }
    }

    private void drainIfIdle() {
        if (!used) {
            drain();
        }
        used = false;
    }

    /** The client closes the stream, because only it knows that no request is on its way. */
    private void drain() {
        if (!draining && !over) {
            draining = true;
            send(CallStreamResponse.newBuilder().setDraining(true).build());
            stopTimer();
            timer = loop.schedule(
                    () -> end(Status.UNAVAILABLE.withDescription("the stream was not closed in time")),
                    DRAIN_SECONDS,
                    TimeUnit.SECONDS);
        }
    }

    private void stopTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void end(Status status) {
        if (!over) {
            stream.close(status, new Metadata());
            onCancel();
        }
    }

    @Override
    public void onHalfClose() {
        end(Status.OK);
    }

    @Override
    public void onCancel() {
        over = true;
        stopTimer();
        List.copyOf(calls.values()).forEach(AcceptedUnaryCall::cancel);
    }

    @Override
    public void onComplete() {
        onCancel();
    }

    /** Sends the outcome of a call, from any thread. */
    void respond(CallStreamResponse response) {
        int code = response.getEnd().getCode();
        if (code == Status.Code.UNAUTHENTICATED.value()) {
            sendRejection(response);
            return;
        }
        if (code == Status.Code.OK.value()) {
            rejections.set(0);
        }
        send(response);
    }

    private void sendRejection(CallStreamResponse response) {
        int count = rejections.incrementAndGet();
        send(response);
        if (count == MAX_REJECTIONS) {
            loop.execute(this::drain);
        }
    }

    private void send(CallStreamResponse response) {
        stream.sendMessage(CallStreams.encode(response));
    }

    /** As {@link Outgoing#afterSent}, from any thread. */
    void afterSent(Runnable task) {
        connection.outgoing().afterSent(task);
    }

    void forget(long number) {
        calls.remove(number);
    }

    EventExecutor loop() {
        return loop;
    }

    Attributes attributes() {
        return stream.getAttributes();
    }
}
