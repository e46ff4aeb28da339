package io.thalweg.broker.rpc.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import io.thalweg.broker.record.BatchRecords;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.ProduceResponse;
import io.thalweg.proto.v1.Record;
import io.thalweg.proto.v1.RecordSet;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The topic has 12 partitions. The keys {@code c-42}, {@code a} and {@code customer-7} belong to 0, 4 and 7. */
final class RoutedProduceTest {
    private static final long NOW = 1_000_000;

    private final List<AppendRequest> sent = new ArrayList<>();
    private final Map<Integer, ErrorReason> failures = new HashMap<>();
    private final AppendBudget budget = new AppendBudget(1 << 20, 1);
    private final TopicCheck rights = new TopicCheck(new ScriptedAccess().caller("ann"), Operation.WRITE);
    private CompletableFuture<BiPredicate<TopicId, Boolean>> census = new CompletableFuture<>();
    private long censusMillis = NOW;
    private Batching batching = Batching.ONE_PER_PARTITION;
    private final List<CompletableFuture<ProduceResponse>> pending = new ArrayList<>();
    private RoutedProduce routed = routed();

    @Test
    void shouldSplitByKeyAndTellEachRecordItsPosition() {
        ProduceResponse response =
                produce(request("customer-7", "a", "customer-7", "c-42")).join();

        assertThat(sent).map(append -> append.partition().index()).containsExactly(0, 4, 7);
        assertThat(response.getPositionsList())
                .map(position -> position.getPartition() + "@" + position.getOffset())
                .containsExactly("7@700", "4@400", "7@701", "0@0");
        assertThat(response.getPartition()).isEqualTo(7);
        assertThat(response.getBaseOffset()).isEqualTo(700);
    }

    @Test
    void shouldKeepKeylessRecordsTogetherAndLetRequestsTakeTurns() {
        var request = request();
        request.getRecordsBuilder().addRecords(Record.getDefaultInstance()).addRecords(Record.getDefaultInstance());

        assertThat(IntStream.range(0, 12).mapToObj(i -> produce(request).join().getPartition()))
                .doesNotHaveDuplicates();
        assertThat(sent).map(append -> append.batch().recordCount()).containsOnly(2);
    }

    @Test
    void shouldAddDeltasToTheCurrentTimeOrToTheClientsBase() {
        var request = request("a", "a");
        request.getRecordsBuilder().getRecordsBuilder(1).setCreateTimeDeltaMillis(60_000);

        produce(request).join();
        produce(request.setPartition(3).setBaseCreateTimeMillis(5)).join();

        assertThat(sent)
                .flatMap(append -> BatchRecords.decode(append.batch()))
                .map(PlainRecord::createTimeMillis)
                .containsExactly(NOW, NOW + 60_000, 5L, 60_005L);
    }

    @Test
    void shouldSendNothingIfAnyPartIsInvalid() {
        var tooLarge = request("c-42", "a");
        tooLarge.getRecordsBuilder().getRecordsBuilder(1).setValue(ByteString.copyFrom(new byte[2_000]));
        String[] tooMany = Collections.nCopies(10_001, "a").toArray(String[]::new);

        assertThat(failure(tooLarge).reason()).isEqualTo(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE);
        assertThat(failure(request("a").setTopic("absent")).reason())
                .isEqualTo(ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND);
        assertThat(failure(request("a").setPartition(-2)).reason())
                .isEqualTo(ErrorReason.ERROR_REASON_PARTITION_OUT_OF_RANGE);
        assertThat(List.of(
                        request(),
                        request(tooMany),
                        request("a").setExpectedLogEnd(0),
                        request("a").setBaseCreateTimeMillis(-1)))
                .map(request -> failure(request).reason())
                .containsOnly(ErrorReason.ERROR_REASON_INVALID_REQUEST);
        assertThat(sent).isEmpty();
        assertThat(budget.held()).isZero();
    }

    @Test
    void shouldCallAFailureDefiniteOnlyIfNothingCanHaveBeenStored() {
        failures.put(4, ErrorReason.ERROR_REASON_NOT_LEADER);
        Failure partial = failure(request("c-42", "a"));
        assertThat(partial.reason()).isEqualTo(ErrorReason.ERROR_REASON_PARTIALLY_STORED);
        assertThat(partial.details()).isEqualTo(Map.of("cause", "NOT_LEADER", "failedPartitions", "4"));

        failures.put(7, ErrorReason.ERROR_REASON_TIMED_OUT);
        assertThat(failure(request("a", "customer-7")).reason()).isEqualTo(ErrorReason.ERROR_REASON_TIMED_OUT);

        Failure definite = failure(request("a"));
        assertThat(definite.reason()).isEqualTo(ErrorReason.ERROR_REASON_NOT_LEADER);
        assertThat(definite.details()).containsEntry("leader", "1").doesNotContainKey("host");
    }

    @Test
    void shouldSendNothingWithADistantJobOnceAQueueIsKnown() {
        var request = request("c-42", "a");
        request.getRecordsBuilder().getRecordsBuilder(1).setCreateTimeDeltaMillis(1_000_000_000);
        census.complete((topic, before) -> false);
        assertThat(produce(request)).isCompleted();

        census = new CompletableFuture<>();
        censusMillis += 10_000;
        assertThat(produce(request)).as("during a refresh").isCompleted();
        sent.clear();
        census.complete((topic, before) -> true);
        assertThat(failure(request).message()).contains("Raise retention.ms");

        census = CompletableFuture.completedFuture((topic, before) -> before);
        censusMillis += 10_000;
        assertThat(failure(request).message()).contains("Raise retention.ms");
        assertThat(sent).isEmpty();
        assertThat(budget.held()).isZero();
    }

    @Test
    void shouldForwardOnlyPlainRecordsOnRequest() {
        ProduceRequest.Builder explicit = request("a").setPartition(3);
        assertThat(routed.serves(new ProduceCall(explicit.build(), ByteBuffer.allocate(0))))
                .isFalse();
        ProduceCall plain = new ProduceCall(explicit.setForward(true).build(), ByteBuffer.allocate(0));
        ProduceCall encoded = new ProduceCall(request().clearRecords().build(), ByteBuffer.allocate(100));
        assertThat(routed.serves(plain)).isTrue();
        assertThat(routed.serves(encoded)).isFalse();
    }

    @Test
    void shouldSendEachBatchOfAPartitionAfterThePreviousOneIsStored() {
        var response = produce(splitRequest("a", "a", "c-42", "a", "a", "a"));

        assertThat(sent).map(append -> append.partition().index()).containsExactly(0, 4);
        acknowledge(1, 10);
        assertThat(sent).hasSize(3);
        acknowledge(2, 50);
        acknowledge(3, 70);
        assertThat(response).isNotDone();
        acknowledge(0, 5);

        assertThat(sent)
                .flatMap(append -> BatchRecords.decode(append.batch()))
                .map(record -> record.createTimeMillis() - NOW)
                .containsExactly(2L, 0L, 1L, 3L, 4L, 5L);
        assertThat(response.join().getPositionsList())
                .map(position -> position.getPartition() + "@" + position.getOffset())
                .containsExactly("4@10", "4@11", "0@5", "4@50", "4@51", "4@70");
    }

    @Test
    void shouldStopAtAFailedBatchAndAdmitThatEarlierOnesAreStored() {
        var response = produce(splitRequest("a", "a", "a", "a", "a").setPartition(3));

        acknowledge(0, 0);
        pending.get(1)
                .completeExceptionally(
                        new RejectedException(Failure.of(ErrorReason.ERROR_REASON_NOT_ENOUGH_REPLICAS, "scripted")));

        assertThat(sent).hasSize(2);
        Failure failure = Replies.failure(catchThrowable(response::join));
        assertThat(failure.reason()).isEqualTo(ErrorReason.ERROR_REASON_PARTIALLY_STORED);
        assertThat(failure.details()).isEqualTo(Map.of("cause", "PARTIALLY_STORED", "failedPartitions", "3"));
        assertThat(failure.message()).contains("stored 2 of its records", "scripted");
    }

    @Test
    void shouldSplitOnlyWhatDoesNotFitIntoOneBatch() {
        var request = splitRequest("a", "a").setPartition(3);
        int spare = 2_000 - RecordBatch.HEADER_BYTES - request.getRecords().getSerializedSize();
        Record.Builder last = request.getRecordsBuilder().getRecordsBuilder(1);

        last.setValue(ByteString.copyFrom(new byte[900 + spare]));
        produce(request);
        last.setValue(ByteString.copyFrom(new byte[901 + spare]));
        produce(request);

        assertThat(sent).map(append -> append.batch().recordCount()).containsExactly(2, 1);
        assertThat(sent.get(0).batch().length()).isEqualTo(2_000);
    }

    @Test
    void shouldSendNoBatchOfASplitRequestThatCannotSucceed() {
        var tooLarge = splitRequest("a", "a", "a", "a");
        tooLarge.getRecordsBuilder().getRecordsBuilder(3).setValue(ByteString.copyFrom(new byte[2_000]));
        var tooMany = splitRequest(
                Collections.nCopies(2 * BatchSequence.MAX_BATCHES + 1, "a").toArray(String[]::new));

        assertThat(List.of(produce(tooLarge), produce(tooMany)))
                .allMatch(CompletableFuture::isDone)
                .map(response -> Replies.failure(catchThrowable(response::join)).reason())
                .containsOnly(ErrorReason.ERROR_REASON_RECORD_TOO_LARGE);
        assertThat(sent).isEmpty();
    }

    /** Two records fit into a batch. Each has its index as its time delta. */
    private ProduceRequest.Builder splitRequest(String... keys) {
        batching = Batching.SPLIT;
        routed = routed();
        var request = request(keys);
        for (int i = 0; i < keys.length; i++) {
            request.getRecordsBuilder()
                    .getRecordsBuilder(i)
                    .setValue(ByteString.copyFrom(new byte[900]))
                    .setCreateTimeDeltaMillis(i);
        }
        return request;
    }

    private void acknowledge(int append, long baseOffset) {
        pending.get(append)
                .complete(ProduceResponse.newBuilder().setBaseOffset(baseOffset).build());
    }

    private static ProduceRequest.Builder request(String... keys) {
        RecordSet.Builder records = RecordSet.newBuilder();
        Stream.of(keys).forEach(key -> records.addRecordsBuilder().setKey(ByteString.copyFromUtf8(key)));
        return ProduceRequest.newBuilder().setTopic("t").setPartition(-1).setRecords(records);
    }

    private CompletableFuture<ProduceResponse> produce(ProduceRequest.Builder request) {
        return routed.produce(request.build(), rights, 0, () -> false);
    }

    private Failure failure(ProduceRequest.Builder request) {
        return Replies.failure(catchThrowable(() -> produce(request).join()));
    }

    /** The topic appears in the broker's image only when the broker catches up. */
    private RoutedProduce routed() {
        LaggingMetadata metadata = new LaggingMetadata(2, FeatureLevel.SUPPORTED);
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(7, 7)),
                "t",
                false,
                Map.of("max.message.bytes", "2000"),
                Collections.nCopies(12, List.of(new BrokerId(1), new BrokerId(2)))));
        ImageView view = metadata.changes.view();
        Forwarder forwarder = new Forwarder() {
            @Override
            public CompletableFuture<ClusterImage> imageWith(Predicate<ClusterImage> condition) {
                metadata.catchUp();
                return CompletableFuture.completedFuture(view.image());
            }

            @Override
            public CompletableFuture<ProduceResponse> append(
                    AppendRequest request, long patienceNanos, BooleanSupplier abandoned) {
                sent.add(request);
                if (batching == Batching.SPLIT) {
                    pending.add(new CompletableFuture<>());
                    return pending.get(pending.size() - 1);
                }
                return outcome(request.partition().index());
            }
        };
        var parts = new ProduceParts(
                view,
                unused(PartitionAccess.class),
                new LeaderHints(view, "client"),
                unused(RequestListener.class),
                budget,
                new RewriteQueues(Runnable::run),
                new SchemaIdCheck(view, CompletableFuture::new),
                new DueTimeCheck(() -> census, () -> censusMillis));
        return new RoutedProduce(parts, forwarder, () -> NOW, batching);
    }

    private CompletableFuture<ProduceResponse> outcome(int partition) {
        ErrorReason reason = failures.get(partition);
        return reason != null
                ? CompletableFuture.failedFuture(
                        new RejectedException(new Failure(reason, "scripted", Map.of("host", "peer-listener"))))
                : CompletableFuture.completedFuture(ProduceResponse.newBuilder()
                        .setBaseOffset(100L * partition)
                        .build());
    }

    private static <T> T unused(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            throw new AssertionError(method);
        }));
    }
}
