package io.thalweg.broker.kafka;

import io.thalweg.broker.rpc.authorization.Caller;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** One request on its way to its answer. Thread-safe. */
public final class KafkaCall {

    private final KafkaConnection connection;
    private final short version;
    private final short sentVersion;
    private final String clientId;
    private final @Nullable Caller caller;
    private final CompletableFuture<Void> over = new CompletableFuture<>();
    private volatile boolean answered = true;
    private volatile boolean last;

    KafkaCall(KafkaConnection connection, ApiKeys api, short sentVersion, String clientId, @Nullable Caller caller) {
        this.connection = connection;
        this.version = (short) Math.max(sentVersion, api.oldestVersion());
        this.sentVersion = sentVersion;
        this.clientId = clientId;
        this.caller = caller;
        if (caller != null) {
            caller.identify(clientId);
        }
    }

    public KafkaConnection connection() {
        return connection;
    }

    /** The name of the connection's listener. Every address in the response must belong to that listener. */
    public String listenerName() {
        return connection.admission().listener().name();
    }

    /** The version of the request and the response as the handler sees them. Kafka's library supports it. */
    public short version() {
        return version;
    }

    /** The version on the wire. */
    public short sentVersion() {
        return sentVersion;
    }

    /** Whether the request has a version that Kafka 4 has removed, and was {@linkplain OldRequests translated}. */
    public boolean isOld() {
        return sentVersion < version;
    }

    /** What the client calls itself, unchecked; empty if it did not say. */
    public String clientId() {
        return clientId;
    }

    /** Who asks. The requests that come before a log-in have nobody. */
    public Caller caller() {
        return Objects.requireNonNull(caller, "this API is served before the log-in");
    }

    /** The client expects no answer, so that of the handler is dropped. */
    public void omitAnswer() {
        answered = false;
    }

    /** The connection ends behind the answer to this request. */
    public void closeAfterAnswer() {
        last = true;
    }

    /**
     * Runs the task once, when the handler has answered and the answer has left or never will. It runs at once if that
     * is past.
     */
    public void whenOver(Runnable task) {
        over.thenRun(task);
    }

    /** False before the login, and for a request that was turned away. */
    boolean hasCaller() {
        return caller != null;
    }

    boolean isAnswered() {
        return answered;
    }

    boolean isLast() {
        return last;
    }

    void end() {
        if (caller != null) {
            caller.end();
        }
        over.complete(null);
    }
}
