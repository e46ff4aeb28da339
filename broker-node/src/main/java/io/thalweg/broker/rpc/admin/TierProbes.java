package io.thalweg.broker.rpc.admin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.tier.DamagedSegment;
import io.thalweg.broker.tier.SegmentReader;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierKeys;
import io.thalweg.broker.tier.TierLog;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.codec.TierSourceCodec;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.proto.v1.EnableTieringRequest;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.PeerTierServiceGrpc;
import io.thalweg.proto.v1.ProbeTierRequest;
import io.thalweg.proto.v1.ProbeTierResponse;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Checks that all brokers can use a location, and that they reach the same store there: a directory that is not shared
 * would lose records at the next election. The requesting broker writes a marker object. Each broker then tries every
 * operation on an object of its own, and reads the marker. Thread-safe; only tasks of the executor block.
 */
public final class TierProbes extends PeerTierServiceGrpc.PeerTierServiceImplBase {
    /**
     * The limit for each phase. A broker's first request also loads the AWS SDK, which can take ten seconds on a busy
     * machine. One phase that times out is still reported within a client's default timeout of 30 s.
     */
    public static final long TIMEOUT_MILLIS = 20_000;

    private static final long PEER_MARGIN_MILLIS = 2_000;
    private static final String PREFIX = "probes/";
    private static final String NO_RESPONSE = "no response within ";
    private static final int MAX_LISTED = 1_000;
    private static final byte[] CONTENT =
            "Written by `thalweg cluster tiering enable`; safe to delete.".getBytes(UTF_8);

    /** Calls {@code ProbeTier} on a peer port, without blocking. */
    public interface Transport {
        CompletableFuture<ProbeTierResponse> probe(Endpoint peer, ProbeTierRequest request, long timeoutMillis);
    }

    private final BrokerId self;
    private final Function<TierLocation, TierStore> stores;
    private final Transport transport;
    private final Executor executor;
    private final long timeoutMillis;

    public TierProbes(
            BrokerId self,
            Function<TierLocation, TierStore> stores,
            Transport transport,
            Executor executor,
            long timeoutMillis) {
        this.self = self;
        this.stores = stores;
        this.transport = transport;
        this.executor = executor;
        this.timeoutMillis = timeoutMillis;
    }

    /** Fails with the problem of one broker, unless all can use the location. */
    CompletableFuture<Void> check(TierLocation location, List<Broker> brokers, long nonce) {
        ProbeTierRequest request = requestFor(location).setNonce(nonce).build();
        return attempt(request, store -> step("write", () -> store.put(marker(request), CONTENT)))
                .thenCompose(problem -> verdict(self, location, request, problem))
                .thenCompose(written -> {
                    CompletableFuture<Void> all = askAll(brokers, location, request);
                    return all.handle((done, failure) -> attempt(request, store -> store.delete(marker(request))))
                            .thenCompose(deletion -> deletion)
                            .thenCompose(ignored -> all);
                });
    }

    /** Fails with the problem of one broker, unless all can read the source. Writes nothing. */
    CompletableFuture<Void> checkReads(TierSource source, List<Broker> brokers) {
        var request = requestFor(source.location()).setSource(ByteString.copyFrom(TierSourceCodec.encode(source)));
        return askAll(brokers, source.location(), request.build());
    }

    /** Makes requests on this broker only, and fails with their problem. */
    CompletableFuture<Void> run(TierLocation location, Consumer<TierStore> requests) {
        ProbeTierRequest request = requestFor(location).build();
        return attempt(request, requests).thenCompose(problem -> verdict(self, location, request, problem));
    }

    private static ProbeTierRequest.Builder requestFor(TierLocation location) {
        return ProbeTierRequest.newBuilder()
                .setEnvPrefix(location.envPrefix())
                .setLocation(EnableTieringRequest.newBuilder()
                        .setLocation(location.place())
                        .setEndpoint(location.endpoint())
                        .setRegion(location.region()));
    }

    private CompletableFuture<Void> askAll(List<Broker> brokers, TierLocation location, ProbeTierRequest request) {
        return CompletableFuture.allOf(brokers.stream()
                .map(broker ->
                        ask(broker, request).thenCompose(problem -> verdict(broker.id(), location, request, problem)))
                .toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public void probeTier(ProbeTierRequest request, StreamObserver<ProbeTierResponse> caller) {
        Replies.send(probe(request), caller);
    }

    CompletableFuture<ProbeTierResponse> probe(ProbeTierRequest request) {
        Consumer<TierStore> requests = request.getSource().isEmpty()
                ? store -> exercise(store, marker(request))
                : store ->
                        read(store, TierSourceCodec.decode(request.getSource().toByteArray()));
        return attempt(request, requests)
                .thenApply(problem ->
                        ProbeTierResponse.newBuilder().setProblem(problem).build());
    }

    private CompletableFuture<String> ask(Broker broker, ProbeTierRequest request) {
        CompletableFuture<ProbeTierResponse> response = broker.id().equals(self)
                ? probe(request)
                : transport.probe(
                        Objects.requireNonNull(broker.listener("peer")), request, timeoutMillis + PEER_MARGIN_MILLIS);
        return response.exceptionallyCompose(failure -> rejection(
                        ErrorReason.ERROR_REASON_BROKER_NOT_READY,
                        "Broker " + broker.id() + " did not respond to the check of the location: "
                                + failure.getMessage()))
                .thenApply(ProbeTierResponse::getProblem);
    }

    /** Reads the newest segment, and the oldest that the source has not adopted from its own origins. */
    private static void read(TierStore store, TierSource source) {
        // A restore probes once per topic, so it reuses the connections. Other probes must test new credentials.
        TierStore origin = store.at(source.location());
        for (TierSource.Log log : source.logs()) {
            Inheritance inheritance = log.root().inheritance();
            var reader =
                    SegmentReader.ofStored(origin, new TierKeys(source.tierId().toString()), log.uid(), inheritance);
            try {
                reader.verifyTrailer(Objects.requireNonNull(log.root().last()));
                if (inheritance.isAttached()) {
                    reader.verifyTrailer(new TierLog(log.root(), reader).segmentAt(inheritance.adoptedTo()));
                }
            } catch (DamagedSegment damage) {
                throw new TierFailure(damage.kind(), damage.problem(), damage);
            }
        }
    }

    private void exercise(TierStore store, String marker) {
        String key = marker + "-" + self;
        step("write", () -> store.put(key, CONTENT));
        try {
            step(
                    "read",
                    () -> expect(
                            Arrays.equals(store.get(key, 1, 8), Arrays.copyOfRange(CONTENT, 1, 9)),
                            "the store returned the wrong bytes for a range"));
            step(
                    "list",
                    () -> expect(store.list(PREFIX, marker, MAX_LISTED).contains(key), "a new object is not listed"));
            step(
                    "read",
                    () -> expect(
                            exists(store, marker),
                            "an object that another broker wrote is missing; all brokers must reach the same bucket or"
                                    + " shared directory"));
        } finally {
            step("delete", () -> store.delete(key));
        }
    }

    private static boolean exists(TierStore store, String key) {
        try {
            return Arrays.equals(store.get(key), CONTENT);
        } catch (TierFailure e) {
            if (e.kind() == TierFailure.Kind.MISSING) {
                return false;
            }
            throw e;
        }
    }

    /** Returns the problem, or an empty text. A task that times out in the executor's queue never runs. */
    private CompletableFuture<String> attempt(ProbeTierRequest request, Consumer<TierStore> requests) {
        return CompletableFuture.supplyAsync(() -> problemOf(request, requests), executor)
                .completeOnTimeout(
                        NO_RESPONSE + timeoutMillis
                                + " ms; check the endpoint, the network and the source of the broker's credentials",
                        timeoutMillis,
                        TimeUnit.MILLISECONDS);
    }

    private String problemOf(ProbeTierRequest request, Consumer<TierStore> requests) {
        EnableTieringRequest location = request.getLocation();
        try {
            requests.accept(stores.apply(new TierLocation(
                    location.getLocation(), location.getEndpoint(), location.getRegion(), request.getEnvPrefix())));
            return "";
        } catch (TierFailure | IllegalArgumentException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static void step(String operation, Runnable request) {
        try {
            request.run();
        } catch (TierFailure e) {
            throw new TierFailure(e.kind(), "the " + operation + " test failed: " + e.getMessage(), e);
        }
    }

    private static void expect(boolean condition, String problem) {
        if (!condition) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, problem);
        }
    }

    private static String marker(ProbeTierRequest request) {
        return PREFIX + HexFormat.of().toHexDigits(request.getNonce());
    }

    /** A timeout need not come from a setting. For a source, it is a rejection, so that the restore replays it. */
    private static CompletableFuture<Void> verdict(
            BrokerId broker, TierLocation location, ProbeTierRequest request, String problem) {
        if (problem.startsWith(NO_RESPONSE) && request.getSource().isEmpty()) {
            return rejection(
                    ErrorReason.ERROR_REASON_TIMED_OUT,
                    "Broker " + broker + " has not finished its test of " + location + ": " + problem
                            + ". If the broker or the store is only busy, try again.");
        }
        return problem.isEmpty()
                ? CompletableFuture.allOf()
                : rejection(
                        ErrorReason.ERROR_REASON_INVALID_CONFIG,
                        "Broker " + broker + " cannot use " + location + ": " + problem);
    }

    private static <T> CompletableFuture<T> rejection(ErrorReason reason, String message) {
        return CompletableFuture.failedFuture(new RejectedException(Failure.of(reason, message)));
    }
}
