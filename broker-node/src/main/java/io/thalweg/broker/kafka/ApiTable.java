package io.thalweg.broker.kafka;

import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.security.quota.ClientIdentity;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.ApiMessage;

/**
 * The APIs of the Kafka port with their versions. Clients are told exactly this table, so what is not built is not
 * advertised. Filled before the port opens, and only read afterwards.
 */
public final class ApiTable {

    private static final Map<ApiKeys, String> METHOD_NAMES = new EnumMap<>(ApiKeys.class);

    static {
        for (ApiKeys api : ApiKeys.values()) {
            METHOD_NAMES.put(api, "Kafka" + api.name);
        }
    }

    /** What metrics and the audit log call an API. */
    public static String methodName(ApiKeys api) {
        return Objects.requireNonNull(METHOD_NAMES.get(api));
    }

    /** Answers the requests of one API. */
    @FunctionalInterface
    public interface Handler<Q> {
        /**
         * Runs on the connection's event loop and must not block. Records in the request are views of the frame, which
         * is given back when this returns. The future may complete on any thread. If it fails with a {@link
         * RejectedException} or one of Kafka's {@code ApiException}s, the whole request is answered with that error.
         */
        CompletableFuture<? extends ApiMessage> answer(Q request, KafkaCall call) throws RejectedException;
    }

    /** Runs on the thread that completed the response, and must not block. */
    @FunctionalInterface
    interface Observer<Q, A> {
        void onResponse(Q request, A response, KafkaCall call);
    }

    /** Hears of each served request in a version that Kafka 4 has removed. Runs on the event loop. */
    @FunctionalInterface
    public interface OldRequestObserver {
        void onOldRequest(String api, int version, ClientIdentity client);
    }

    /** One API. Both versions are served. */
    public record Api(ApiKeys key, short lowestVersion, short highestVersion, Handler<ApiMessage> handler) {

        boolean serves(short version) {
            return version >= lowestVersion && version <= highestVersion;
        }
    }

    private final Map<ApiKeys, Api> apis = new EnumMap<>(ApiKeys.class);

    private final Map<ApiKeys, StreamedRequest.Factory> streamed = new EnumMap<>(ApiKeys.class);
    private OldRequestObserver oldRequests = (api, version, client) -> {};

    /** Lets the large and the old requests of an API in the table be processed while they arrive. */
    public void stream(ApiKeys key, StreamedRequest.Factory factory) {
        streamed.put(key, factory);
    }

    /** Returns false if such requests must be buffered, or are not served. */
    boolean streams(short key, short version, boolean large) {
        Api api = find(key);
        return api != null
                && (large || version < api.key().oldestVersion())
                && api.serves(version)
                && streamed.containsKey(api.key());
    }

    /** Only for an API that {@link #streams}. */
    StreamedRequest.Factory streaming(ApiKeys key) {
        return Objects.requireNonNull(streamed.get(key));
    }

    public void observeOldRequests(OldRequestObserver observer) {
        oldRequests = observer;
    }

    OldRequestObserver oldRequests() {
        return oldRequests;
    }

    /**
     * Adds an API that is not in the table yet. The versions are those that the handler sees. If {@link OldRequests}
     * translates earlier ones, they are served and advertised too.
     */
    public <Q extends ApiMessage> void add(
            ApiKeys key, int lowestVersion, int highestVersion, Class<Q> requestType, Handler<Q> handler) {
        if (highestVersion > key.latestVersion() || apis.containsKey(key)) {
            throw new IllegalArgumentException(key + " is there already, or has no version " + highestVersion);
        }
        Handler<ApiMessage> typed = (request, call) -> handler.answer(requestType.cast(request), call);
        short lowest = (short) (OldRequests.APIS.contains(key) ? 0 : lowestVersion);
        apis.put(key, new Api(key, lowest, (short) highestVersion, typed));
    }

    /** Shows an observer each request of an API with its response, before the client receives the response. */
    <Q extends ApiMessage, A extends ApiMessage> void observe(
            ApiKeys key, Class<Q> requestType, Class<A> responseType, Observer<Q, A> observer) {
        Api api = Objects.requireNonNull(apis.get(key), "the API must be added first");
        Handler<ApiMessage> observed =
                (request, call) -> api.handler().answer(request, call).thenApply(response -> {
                    observer.onResponse(requestType.cast(request), responseType.cast(response), call);
                    return response;
                });
        apis.put(key, new Api(key, api.lowestVersion(), api.highestVersion(), observed));
    }

    /** All APIs, in the order of their keys. */
    public List<Api> all() {
        return List.copyOf(apis.values());
    }

    @Nullable
    Api find(short key) {
        return ApiKeys.hasId(key) ? apis.get(ApiKeys.forId(key)) : null;
    }
}
