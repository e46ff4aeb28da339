package io.thalweg.broker.rpc.admin;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.thalweg.broker.bucket.TierLocations;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.TierConfig;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.proto.v1.AlterTieringRequest;
import io.thalweg.proto.v1.DescribeTieringResponse;
import io.thalweg.proto.v1.EnableTieringRequest;
import io.thalweg.proto.v1.EnableTieringResponse;
import io.thalweg.proto.v1.ErrorReason;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Broker 1 of three enables tiering. All stores are in memory. */
final class TierEnablerTest {
    private static final String PLACE = "s3://bucket/path";
    private static final String SERVER = "http://127.0.0.1:9";

    private final MemoryTierStore bucket = new MemoryTierStore();
    private final Map<Integer, MemoryTierStore> stores = new HashMap<>();
    private final Map<String, String> environment = new HashMap<>(Map.of("AWS_ENDPOINT_URL", SERVER));
    private LaggingMetadata metadata = new LaggingMetadata(3, FeatureLevel.SUPPORTED);
    private Executor executor = Runnable::run;
    private int unreachable;

    /** For tests of other calls. */
    static TierEnabler enabler() {
        return new TierEnablerTest().newEnabler();
    }

    @Test
    void shouldEnableOnceAndLeaveNoProbe() {
        EnableTieringResponse first = enable(PLACE + "/");

        assertThat(first.getChanged()).isTrue();
        assertThat(first.getWarningsList()).isEmpty();
        assertThat(requireNonNull(metadata.image().tiering()).location())
                .isEqualTo(new TierLocation(PLACE, SERVER, ""));
        assertThat(bucket.requests(MemoryTierStore.Request.LIST)).isEqualTo(3);
        assertThat(bucket.objects()).isEmpty();
        assertRejected("s3://other", ErrorReason.ERROR_REASON_INVALID_REQUEST, "already enabled with " + PLACE);

        environment.clear();
        EnableTieringResponse again = enable(PLACE);

        assertThat(again.getChanged()).isFalse();
        assertThat(again.getTierId()).isEqualTo(first.getTierId());
    }

    @Test
    void shouldNeitherCancelAMoveNorChooseAServerByDefault() {
        enable(PLACE);
        environment.put("AWS_ENDPOINT_URL", SERVER + "1");
        assertThatThrownBy(() -> move("s3://other", "", "")).hasMessageContaining("--s3-endpoint");
        assertThatThrownBy(() -> move("s3://other", SERVER, "NEW_")).hasMessageContaining("NEW_AWS_");

        String foreign =
                "catalogs/" + requireNonNull(metadata.image().tiering()).id() + "/owner-" + "0".repeat(19) + "1-1";
        bucket.put(foreign, new byte[0]);
        assertThatThrownBy(() -> move("s3://other", SERVER, "")).hasMessageContaining("another cluster");
        bucket.delete(foreign);

        move(PLACE, SERVER + "2", "");
        assertThat(move(PLACE, "", "").getNextEndpoint()).isEqualTo(SERVER + "2");
        assertThatThrownBy(() -> move("s3://other", SERVER, "")).hasMessageContaining("is moving");
        assertThat(move(PLACE, SERVER, "").getNextLocation()).isEmpty();
    }

    @Test
    void shouldRejectAStoreThatIsNotShared() {
        MemoryTierStore own = new MemoryTierStore();
        stores.put(3, own);

        assertRejected("/mnt/tier", ErrorReason.ERROR_REASON_INVALID_CONFIG, "Broker 3", "shared directory");
        assertThat(own.objects()).isEmpty();
    }

    @Test
    void shouldNameTheBrokerAndTheOperationThatIsDenied() {
        stores.put(2, new MemoryTierStore() {
            @Override
            public List<String> list(String prefix, String afterKey, int limit) {
                throw new TierFailure(TierFailure.Kind.DENIED, "access denied");
            }
        });

        assertRejected(PLACE, ErrorReason.ERROR_REASON_INVALID_CONFIG, "Broker 2", "list test failed: access denied");
    }

    @Test
    void shouldGiveUpAProbeThatDoesNotFinish() {
        List<Runnable> queued = new ArrayList<>();
        executor = queued::add;

        assertRejected(PLACE, ErrorReason.ERROR_REASON_TIMED_OUT, "Broker 1", "no response");
        queued.forEach(Runnable::run);
        assertThat(bucket.requests()).isZero();
    }

    @Test
    void shouldSkipABrokerOnlyOnceItIsFenced() {
        unreachable = 3;
        assertRejected(PLACE, ErrorReason.ERROR_REASON_BROKER_NOT_READY, "Broker 3 did not respond");

        metadata.elsewhere(new Command.FenceBrokers(
                List.of(requireNonNull(metadata.image().broker(new BrokerId(3))).identity())));

        assertThat(enable(PLACE).getWarningsList()).singleElement().asString().startsWith("Broker 3 is down");
    }

    @Test
    void shouldNameTheTopicsThatStayLocal() {
        metadata.elsewhere(metadata.creation("tiered"));
        Command.CreateTopic local = metadata.creation("local");
        metadata.elsewhere(new Command.CreateTopic(
                local.topic(), local.name(), false, Map.of(TierConfig.ENABLE, "false"), local.replicas()));

        assertThat(enable(PLACE).getWarningsList()).singleElement().asString().endsWith(": local.");
    }

    @ParameterizedTest
    @CsvSource({"'', empty", "bucket/path, absolute path", "gs://bucket, s3://BUCKET", "s3://bucket, --s3-region"})
    void shouldRejectAnInvalidLocation(String place, String hint) {
        environment.clear();

        assertRejected(place, ErrorReason.ERROR_REASON_INVALID_REQUEST, hint);
    }

    @Test
    void shouldDefaultToAwsOnlyWithoutAnotherEndpoint() {
        TierLocation requested = new TierLocation(PLACE, "", "eu-west-1");

        assertThat(TierLocations.resolve(requested, environment).endpoint()).isEqualTo(SERVER);
        assertThat(TierLocations.resolve(requested, Map.of()).endpoint())
                .isEqualTo("https://s3.eu-west-1.amazonaws.com");
    }

    private void assertRejected(String place, ErrorReason reason, String... words) {
        var before = metadata.image().tiering();

        Failure failure = Replies.failure(requireNonNull(catchThrowable(() -> enable(place))));

        assertThat(failure.message()).contains(words);
        assertThat(failure.reason()).isEqualTo(reason);
        assertThat(metadata.image().tiering()).isEqualTo(before);
        assertThat(bucket.objects()).isEmpty();
    }

    private EnableTieringResponse enable(String place) {
        var request = EnableTieringRequest.newBuilder().setLocation(place).build();
        metadata.holds = true;
        return await(newEnabler().enable(request, new FreshImages(metadata.changes), metadata.changes));
    }

    private DescribeTieringResponse move(String place, String endpoint, String envPrefix) {
        var request = AlterTieringRequest.newBuilder().setEnvPrefix(envPrefix);
        request.getMoveBuilder().setLocation(place).setEndpoint(endpoint);
        return await(newEnabler().alter(request.build(), new FreshImages(metadata.changes), metadata.changes));
    }

    private <T> T await(CompletableFuture<T> response) {
        while (!metadata.held.isEmpty()) {
            metadata.catchUp();
            metadata.held.remove().run();
        }
        return response.join();
    }

    private TierEnabler newEnabler() {
        return new TierEnabler(
                probes(1), location -> TierLocations.resolve(location, environment), UUID::randomUUID, () -> 0);
    }

    private TierProbes probes(int broker) {
        TierProbes.Transport peers = (peer, request, timeoutMillis) -> {
            int id = Integer.parseInt(peer.host().substring(1));
            return id == unreachable
                    ? CompletableFuture.failedFuture(new IOException("refused"))
                    : probes(id).probe(request);
        };
        return new TierProbes(
                new BrokerId(broker), location -> stores.getOrDefault(broker, bucket), peers, executor, 1);
    }
}
