package io.thalweg.broker.kafka;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.proto.v1.ErrorReason;
import java.net.SocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import thalweg.shaded.kafka.common.message.RequestHeaderData;
import thalweg.shaded.kafka.common.message.SaslAuthenticateRequestData;
import thalweg.shaded.kafka.common.message.SaslAuthenticateResponseData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.ApiMessage;
import thalweg.shaded.kafka.common.protocol.Errors;

/**
 * One client's connection to the Kafka port. Responses are sent in request order. As in Kafka, a request starts only
 * after all earlier requests have completed. The exception is consecutive Produce requests, which are pipelined so that
 * one sync serves several of them.
 *
 * <p>Confined to the connection's event loop, unless a method says otherwise.
 */
public final class KafkaConnection {

    /** Key, version and correlation id. */
    public static final int FIXED_HEADER_BYTES = 8;

    /** A longer request is streamed if its API allows that. */
    private static final int MAX_UNSTREAMED_BYTES = 2 << 20;

    /** The default of Kafka's {@code socket.request.max.bytes}. */
    public static final int MAX_STREAMED_BYTES = 100 << 20;

    private static final int FIRST_VERSION_WITH_SOFTWARE_NAME = 3;

    static final int MOST_OPEN_REQUESTS = 256;
    static final int MOST_OPEN_BYTES = 8 << 20;

    private static final Logger LOG = LoggerFactory.getLogger(KafkaConnection.class);
    private static final Set<ApiKeys> WAITING_APIS =
            Set.of(ApiKeys.FETCH, ApiKeys.SHARE_FETCH, ApiKeys.JOIN_GROUP, ApiKeys.SYNC_GROUP);

    private final KafkaService service;
    private final KafkaTransport transport;
    private final KafkaAdmission admission;
    private final SocketAddress remoteAddress;
    private final long number;
    private final ArrayDeque<Open> open = new ArrayDeque<>();
    private final Map<Class<?>, Object> states = new ConcurrentHashMap<>();
    private final Set<Runnable> closeListeners = ConcurrentHashMap.newKeySet();
    private final AtomicInteger pauses = new AtomicInteger();
    private long openBytes;
    private int unsentAnswers;
    private boolean draining;

    /** The latest Produce request got a response. With {@code acks=0}, only a reset makes a client reconnect. */
    private boolean acknowledges;

    /** The open request is a message of SASL without a header, and so is its answer. */
    private boolean bare;

    private @Nullable Receiving receiving;
    private volatile @Nullable Caller consumer;
    private volatile boolean namesSoftware;
    private volatile boolean closing;
    private volatile boolean closed;

    /** A streamed request that has not ended. */
    private record Receiving(
            ApiKeys api, int correlationId, int bytes, long startNanos, KafkaCall call, StreamedRequest request) {}

    /** A request whose answer has not been sent. */
    private record Open(
            ApiKeys api,
            int correlationId,
            int bytes,
            long startNanos,
            KafkaCall call,
            CompletableFuture<? extends ApiMessage> answer) {}

    KafkaConnection(KafkaService service, KafkaTransport transport, KafkaAdmission.Parts admissions, long number) {
        this.service = service;
        this.transport = transport;
        this.admission = new KafkaAdmission(admissions, this, transport);
        this.remoteAddress = transport.remoteAddress();
        this.number = number;
    }

    /** A later connection has a higher number, by which coordinators recognize late requests. From any thread. */
    public long number() {
        return number;
    }

    /** From any thread. */
    public KafkaAdmission admission() {
        return admission;
    }

    /** From any thread. */
    public SocketAddress remoteAddress() {
        return remoteAddress;
    }

    /**
     * Whether the client has sent ApiVersions 3 or later, which names its software. Clients that predate Kafka 2.4 do
     * not. From any thread.
     */
    public boolean namesSoftware() {
        return namesSoftware;
    }

    /** From any thread. */
    public BatchMemory batchMemory() {
        return service.batchMemory();
    }

    /** Runs the task on the event loop, later; from any thread. */
    public void execute(Runnable task) {
        transport.execute(task);
    }

    /** How many more bytes the unsent answers of the whole port may hold; from any thread. */
    public long roomForAnswers() {
        return transport.roomForAnswers();
    }

    /** Counts a large answer against that room from now on, not only when it is sent; from any thread. */
    public void holdAnswer(KafkaCall call, long bytes) {
        consumer = call.caller();
        transport.holdAnswer(bytes);
        call.whenOver(() -> transport.holdAnswer(0));
    }

    /** The connection is about to be closed for its memory. */
    public void onEvicted() {
        if (consumer != null && unsentAnswers > 0) {
            consumer.recordRejected(ClientEvent.STALLED_FETCHES);
        }
    }

    /** What a handler keeps from one request to the next, made at the first call; from any thread. */
    public <T> T state(Class<T> type, Supplier<T> first) {
        return type.cast(states.computeIfAbsent(type, absent -> first.get()));
    }

    /** Runs the task once, when the connection has ended, unless the returned action ran before; from any thread. */
    public Runnable onClose(Runnable task) {
        closeListeners.add(task);
        if (closed && closeListeners.remove(task)) {
            task.run();
        }
        return () -> closeListeners.remove(task);
    }

    /** No further request starts until the returned action has run, once; both from any thread. */
    public Runnable pauseReading() {
        pauses.incrementAndGet();
        return () -> {
            if (pauses.decrementAndGet() == 0) {
                transport.execute(transport::resumeReading);
            }
        };
    }

    /** Ends the connection without further answers; from any thread. */
    public void close() {
        transport.execute(this::end);
    }

    /** Ends the connection because of what the client did, and says so in the log. */
    public void refuse(Failure failure) {
        if (!closed) {
            service.onRefused(remoteAddress, failure);
            end();
        }
    }

    /** Takes no more requests, and ends behind the answers to the open ones, or at once if they wait for others. */
    void drain() {
        draining = true;
        endIfDrained();
    }

    /** Starts no further request, and ends once those that have started are answered; from any thread. */
    public void closeWhenAnswered() {
        closing = true;
        transport.execute(this::endIfDrained);
    }

    private void endIfDrained() {
        Open first = open.peek();
        boolean due = draining || (closing && receiving == null && unsentAnswers == 0);
        if (due && (first == null || WAITING_APIS.contains(first.api()))) {
            end();
        }
    }

    private void end() {
        if (acknowledges && !closed) {
            transport.closeAfterClient();
        } else if (!closed) {
            transport.close();
        }
        onClosed();
    }

    /** How short the next frame may be. */
    public int leastFrameBytes() {
        return admission.expectsBareToken() ? Short.BYTES : FIXED_HEADER_BYTES;
    }

    /** How long the next frame may be. */
    public int maxFrameBytes(short apiKey, short version) {
        return streams(apiKey, version, MAX_STREAMED_BYTES) ? MAX_STREAMED_BYTES : admission.maxFrameBytes(apiKey);
    }

    /** Whether such a frame goes to {@link #startStreamed} instead of {@link #onFrame}. */
    public boolean streams(short apiKey, short version, int frameBytes) {
        return service.apis().streams(apiKey, version, frameBytes > MAX_UNSTREAMED_BYTES)
                && !admission.expectsBareToken()
                && admission.mayBeServed();
    }

    /** Starts a request that it {@link #takes} and {@link #streams}, after its {@link #FIXED_HEADER_BYTES}. */
    public void startStreamed(short apiKey, short version, int correlationId, int frameBytes) {
        bare = false;
        ApiKeys api = ApiKeys.forId(apiKey);
        try {
            KafkaCall call = new KafkaCall(this, api, version, "", admission.admit(api));
            StreamedRequest request = service.apis().streaming(api).start(call, frameBytes - FIXED_HEADER_BYTES);
            receiving = new Receiving(api, correlationId, frameBytes, service.nowNanos(), call, request);
        } catch (RejectedException e) {
            refuse(e.failure());
        }
    }

    /** Whether the next bytes belong to a streamed request. */
    public boolean isStreaming() {
        return receiving != null;
    }

    /** The memory that the streamed request holds outside of {@link BatchMemory}. */
    public long streamedBytes() {
        return receiving == null ? 0 : receiving.request().heldBytes();
    }

    /**
     * Passes bytes to the streamed request, and advances the buffer past those that it has consumed.
     *
     * @return false if the socket must not be read until the transport is told to resume
     */
    public boolean continueStreamed(ByteBuffer bytes) {
        Receiving current = Objects.requireNonNull(receiving);
        if (draining || !admission.isCurrent()) {
            return false;
        }
        CompletableFuture<? extends ApiMessage> answer;
        try {
            answer = current.request().read(bytes);
        } catch (IllegalArgumentException e) {
            refuseMalformed(current.api(), current.call().sentVersion(), e);
            return false;
        }
        if (answer != null) {
            receiving = null;
            await(new Open(
                    current.api(),
                    current.correlationId(),
                    current.bytes(),
                    current.startNanos(),
                    current.call(),
                    answer));
            endIfDrained();
        }
        return !closed && pauses.get() == 0;
    }

    private void refuseMalformed(ApiKeys api, short version, RuntimeException cause) {
        refuse(Failure.invalid(
                "The client's " + api.name + " request of version " + version + " cannot be parsed: " + cause));
    }

    /** Whether no request waits for its answer. */
    public boolean isIdle() {
        return open.isEmpty();
    }

    /** Whether a request of that API may start now. If not, the transport is told to resume when that may change. */
    public boolean takes(short apiKey) {
        if (closed || closing || unsentAnswers > 0 || pauses.get() > 0 || !admission.isCurrent()) {
            return false;
        }
        Open last = open.peekLast();
        return last == null
                || apiKey == ApiKeys.PRODUCE.id
                        && last.api() == ApiKeys.PRODUCE
                        && open.size() < MOST_OPEN_REQUESTS
                        && openBytes < MOST_OPEN_BYTES;
    }

    /** Starts a request that it {@link #takes}. The frame is without its length, and not used after the return. */
    public void onFrame(ByteBuffer frame) {
        bare = admission.expectsBareToken();
        if (bare) {
            startBareToken(frame);
            return;
        }
        int start = frame.position();
        short key = frame.getShort(start);
        short version = frame.getShort(start + Short.BYTES);
        if (key == ApiKeys.API_VERSIONS.id && version >= FIRST_VERSION_WITH_SOFTWARE_NAME) {
            namesSoftware = true;
        }
        ApiTable.Api api = service.apis().find(key);
        if (api != null && api.serves(version)) {
            start(api, version, frame);
        } else if (api != null && api.key() == ApiKeys.API_VERSIONS) {
            var answer = CompletableFuture.completedFuture(ErrorAnswers.unsupportedVersion(api));
            KafkaCall call = new KafkaCall(this, api.key(), (short) 0, "", null);
            await(new Open(api.key(), frame.getInt(start + Integer.BYTES), 0, service.nowNanos(), call, answer));
        } else {
            String name = ApiKeys.hasId(key) ? ApiKeys.forId(key).name : "API " + key;
            refuse(Failure.invalid("The client sent " + name + " version " + version
                    + ", which is not supported. Use a client that sends ApiVersions first."));
        }
    }

    private void startBareToken(ByteBuffer frame) {
        byte[] token = new byte[frame.remaining()];
        frame.get(token);
        ApiTable.Api api = Objects.requireNonNull(service.apis().find(ApiKeys.SASL_AUTHENTICATE.id));
        KafkaCall call = new KafkaCall(this, api.key(), (short) 0, "", null);
        var answer = answer(api, new SaslAuthenticateRequestData().setAuthBytes(token), call);
        await(new Open(api.key(), 0, token.length, service.nowNanos(), call, answer));
    }

    private void start(ApiTable.Api api, short version, ByteBuffer frame) {
        if (WAITING_APIS.contains(api.key())) {
            ClientSoftware.of(this).onConsuming();
        }
        int bytes = frame.remaining();
        RequestHeaderData header;
        ApiMessage request;
        RequestReader reader = new RequestReader(frame);
        try {
            header = reader.header(api.key(), version);
            request = reader.body(api.key(), version);
        } catch (RuntimeException e) {
            refuseMalformed(api.key(), version, e);
            return;
        }
        try {
            String clientId = Objects.requireNonNullElse(header.clientId(), "");
            KafkaCall call = new KafkaCall(this, api.key(), version, clientId, admission.admit(api.key()));
            call.whenOver(transport.holdRequest(reader.heapBytes()));
            long startNanos = service.nowNanos();
            await(new Open(api.key(), header.correlationId(), bytes, startNanos, call, answer(api, request, call)));
        } catch (RejectedException e) {
            turnAway(header, request, e.failure());
        }
    }

    private void turnAway(RequestHeaderData header, ApiMessage request, Failure why) {
        ApiKeys api = ApiKeys.forId(request.apiKey());
        KafkaCall call = new KafkaCall(this, api, header.requestApiVersion(), "", null);
        ApiMessage answer = why.reason() == ErrorReason.ERROR_REASON_UNAUTHENTICATED
                ? admission.anonymousResponse(request, call.version(), why)
                : null;
        if (answer == null) {
            refuse(why);
            return;
        }
        await(new Open(
                api, header.correlationId(), 0, service.nowNanos(), call, CompletableFuture.completedFuture(answer)));
    }

    private static CompletableFuture<? extends ApiMessage> answer(
            ApiTable.Api api, ApiMessage request, KafkaCall call) {
        CompletableFuture<? extends ApiMessage> answer;
        try {
            answer = api.handler().answer(request, call);
        } catch (RejectedException | RuntimeException e) {
            answer = CompletableFuture.failedFuture(e);
        }
        if (api.key() == ApiKeys.PRODUCE) {
            // Its records are gone by then, and some of them may be stored: a failure ends the connection.
            return answer;
        }
        return answer.handle((given, problem) -> {
            if (problem == null) {
                return given;
            }
            if (KafkaErrors.of(problem) == Errors.UNKNOWN_SERVER_ERROR) {
                LOG.error("Kafka's {} failed.", api.key().name, problem);
            }
            return ErrorAnswers.of(request, call.version(), problem);
        });
    }

    private void await(Open request) {
        if (closed) {
            abandon(request);
            return;
        }
        open.add(request);
        openBytes += request.bytes();
        if (request.answer().isDone()) {
            sendAnswers();
        } else {
            request.answer().whenComplete((answer, problem) -> transport.execute(this::onAnswer));
        }
    }

    private void onAnswer() {
        sendAnswers();
        endIfDrained();
        transport.resumeReading();
    }

    private void sendAnswers() {
        while (!open.isEmpty() && open.element().answer().isDone()) {
            Open request = open.remove();
            openBytes -= request.bytes();
            service.onAnswered(request.api(), request.call(), request.startNanos());
            try {
                send(request);
            } catch (RuntimeException | OutOfMemoryError e) {
                (e instanceof OutOfMemoryError ? LOG.atDebug() : LOG.atError())
                        .setCause(e)
                        .log("Failed to send the response to Kafka request {}.", request.api().name);
                request.call().end();
                end();
            }
        }
    }

    private void send(Open request) {
        KafkaCall call = request.call();
        ApiMessage answer = request.answer().join();
        if (request.api() == ApiKeys.PRODUCE) {
            acknowledges = call.isAnswered();
        }
        if (call.isAnswered()) {
            ResponseFrame frame = bare
                    ? ResponseWriter.bareToken((SaslAuthenticateResponseData) answer)
                    : ResponseWriter.frame(request.correlationId(), answer, call);
            unsentAnswers++;
            transport.send(frame, () -> {
                unsentAnswers--;
                call.end();
                if (closing) {
                    transport.execute(this::endIfDrained);
                } else if (!call.isLast()) {
                    transport.resumeReading();
                }
            });
        } else {
            call.end();
        }
        if (call.isLast()) {
            end();
        }
    }

    /** The socket is closed. Repeatable. */
    public void onClosed() {
        closed = true;
        admission.close();
        if (receiving != null) {
            receiving.request().abort();
            receiving.call().end();
            receiving = null;
        }
        for (Open request = open.poll(); request != null; request = open.poll()) {
            abandon(request);
        }
        for (Runnable listener : List.copyOf(closeListeners)) {
            if (closeListeners.remove(listener)) {
                listener.run();
            }
        }
    }

    private static void abandon(Open request) {
        request.answer().whenComplete((answer, problem) -> request.call().end());
    }
}
