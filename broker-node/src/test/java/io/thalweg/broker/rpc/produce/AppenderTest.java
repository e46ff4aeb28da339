package io.thalweg.broker.rpc.produce;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.CopiedBatches;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordHeader;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.action.Appended;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.runtime.access.AppendListener;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.codec.compression.Codec;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.schema.CompressedText;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.proto.v1.CopyBatchesRequest;
import io.thalweg.proto.v1.ErrorReason;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How batches get the codec and the timestamps of their topic, and how their schema ids are checked. */
final class AppenderTest {

    private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(7, 7)), 0);
    private static final int TIMEOUT_MILLIS = 1_000;

    private final AppendBudget budget = new AppendBudget(200_000, 1);
    private final Deque<Runnable> workers = new ArrayDeque<>();
    private final List<RecordBatch> stored = new ArrayList<>();
    private final List<AppendListener> uncommitted = new ArrayList<>();
    private final List<ErrorReason> errors = new ArrayList<>();
    private final List<CompletableFuture<ClusterImage>> refreshes = new ArrayList<>();
    private final ImageView view = new ImageView(ClusterImage.empty(new UUID(1, 1)));
    private long nanos;

    @Test
    void shouldRecompressOnAWorkerAndCountWhatGrowsUntilItIsCommitted() {
        Appender appender = appender(Map.of("compression.type", "uncompressed"));

        append(appender, batch(150_000));
        append(appender, batch(150_000));
        assertThat(stored).isEmpty();
        work();

        assertThat(stored).map(RecordBatch::codecId).containsExactly(Codec.NONE.id());
        assertThat(errors).containsExactly(ErrorReason.ERROR_REASON_OVERLOADED);
        assertThat(budget.held()).isEqualTo(stored.get(0).length());
        uncommitted.get(0).appended(new Appended(0, 1, 1, false));
        assertThat(budget.held()).isZero();
    }

    @Test
    void shouldKeepTheProducersCodecIfTheTopicsWouldExceedTheSizeLimit() {
        Map<String, String> settings = Map.of(
                "compression.type", "uncompressed",
                "max.message.bytes", "1000",
                "message.timestamp.type", "LogAppendTime");

        append(appender(settings), batch(150_000));
        work();

        assertThat(stored).map(RecordBatch::codecId).containsExactly(Codec.ZSTD.id());
        assertThat(stored).allMatch(RecordBatch::hasLogAppendTime);
    }

    @Test
    void shouldRefuseWhatWaitedForAWorkerUntilItsTimeout() {
        append(appender(Map.of("compression.type", "gzip")), batch(10));
        nanos += TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MILLIS);

        work();

        assertThat(stored).isEmpty();
        assertThat(errors).containsExactly(ErrorReason.ERROR_REASON_OVERLOADED);
        assertThat(budget.held()).isZero();
    }

    @Test
    void shouldStoreCopiesAsTheyAre() {
        Map<String, String> settings = Map.of("compression.type", "gzip", "message.timestamp.type", "LogAppendTime");
        RecordBatch copy = CopiedBatches.copy(batch(10), BatchIntake.seed(PARTITION));

        append(appender(settings), copy);

        assertThat(stored).containsExactly(copy);
        assertThat(copy.hasLogAppendTime()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(ints = {15_728_640, 16_000_000})
    void shouldCopyTheLargestBatch(int bytes) throws RejectedException {
        RecordBatch large = new BatchBuilder(BatchIntake.seed(PARTITION))
                .add(new byte[1], new byte[bytes - 200], 5)
                .build();
        CopyBatchesRequest request = CopyBatchesRequest.newBuilder()
                .setSourceTopicId(ByteString.copyFrom(PARTITION.topic().toBytes()))
                .setBatches(ByteString.copyFrom(large.bytes()))
                .build();
        RecordBatch copy = CopyPlan.of(PARTITION, request).appends().get(0).batch();

        append(appender(Map.of()), copy);

        assertThat(errors).isEmpty();
        assertThat(stored).containsExactly(copy);
    }

    @Test
    void shouldKeepTheOrderAndShareOneRefreshWhileAnIdIsUnknown() {
        Appender appender = validating("value");
        register("t-value", 1);
        List<RecordBatch> valid = List.of(withIds(2), withIds(1), withIds(1, 2));

        valid.forEach(batch -> append(appender, batch));
        for (int id = 3; id < 103; id++) {
            append(appender, withIds(1, id));
        }
        work();
        assertThat(stored).isEmpty();

        register("t-value", 2);
        refreshes.get(0).complete(view.image());
        work();
        assertThat(stored).isEqualTo(valid);
        assertThat(errors)
                .as("the first refresh began before the other ids arrived")
                .isEmpty();

        refreshes.get(1).complete(view.image());
        work();
        assertThat(errors).hasSize(100).containsOnly(ErrorReason.ERROR_REASON_INVALID_REQUEST);
        assertThat(refreshes).hasSize(2);
        uncommitted.forEach(listener -> listener.appended(new Appended(0, 1, 1, false)));
        assertThat(budget.held()).isZero();
    }

    @Test
    void shouldAcceptKnownIdsAndLetOthersBeRetriedWithoutAQuorum() {
        Appender appender = validating("value");
        register("t-value", 1);

        append(appender, withIds(2));
        append(appender, withIds(1));
        refreshes.get(0).completeExceptionally(new IllegalStateException("no quorum"));
        work();

        assertThat(errors).containsExactly(ErrorReason.ERROR_REASON_OVERLOADED);
        assertThat(stored).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({
        "0000000001, 1",
        "0000000001ff, 1",
        ", 1",
        "'', 0",
        "00000000, 0",
        "0100000001, 0",
        "00ffffffff, 0",
        "0000000002, 0"
    })
    void shouldCheckKeysAgainstTheKeySubjectOnAWorker(@Nullable String hex, int accepted) {
        Appender appender = validating("key");
        register("t-key", 1);
        register("t-value", 2);
        ByteBuffer key = hex == null ? null : ByteBuffer.wrap(HexFormat.of().parseHex(hex));
        var record = new PlainRecord(key, ByteBuffer.allocate(1_000), List.of(), 5);

        append(
                appender,
                new BatchBuilder(BatchIntake.seed(PARTITION))
                        .codec(Codec.ZSTD)
                        .add(record)
                        .build());
        assertThat(stored.size() + errors.size()).isZero();
        work();
        refreshes.forEach(refresh -> refresh.complete(view.image()));
        work();

        assertThat(stored).hasSize(accepted);
        assertThat(errors).hasSize(1 - accepted);
    }

    @Test
    void shouldAcceptTombstonesAndCopiesWithoutIds() {
        Appender appender = validating("value");
        var tombstone = new PlainRecord(ByteBuffer.allocate(1), null, List.of(), 5);

        append(
                appender,
                new BatchBuilder(BatchIntake.seed(PARTITION)).add(tombstone).build());
        append(appender, CopiedBatches.copy(batch(1), BatchIntake.seed(PARTITION)));

        assertThat(stored).hasSize(2);
    }

    @Test
    void shouldDelayOnlyTheWriterOfAnUnknownId() {
        Appender appender = validating("value");
        register("t-value", 1);
        List<RecordBatch> delayed = List.of(withIds(2), withIds(1), withIds(1, 1));
        RecordBatch plain = withIds(1, 1, 1);
        RecordBatch compressed = new BatchBuilder(BatchIntake.seed(PARTITION))
                .codec(Codec.ZSTD)
                .add(new byte[1_000], new byte[] {0, 0, 0, 0, 1}, 5)
                .build();

        delayed.forEach(batch -> append(appender, "new", batch));
        append(appender, "other", plain);
        assertThat(stored).containsExactly(plain);
        append(appender, "other", compressed);
        work();
        assertThat(stored).containsExactly(plain, compressed);

        stored.clear();
        register("t-value", 2);
        refreshes.get(0).complete(view.image());
        work();
        assertThat(stored).isEqualTo(delayed);
    }

    /** The GUIDs are that of the empty text, and an imported one. */
    @ParameterizedTest
    @CsvSource({
        "value, 01d41d8cd98f00b204e9800998ecf8427e00, 2, 1",
        "value, 01d41d8cd98f00b204e9800998ecf84200, 0, 2",
        "value, 0100000000000000070000000000000001, 2, 0",
        "value, 0000000001, 2, 0",
        "value, 0000000002, 0, 2",
        "value, 01d41d, 0, 0",
        "key, 0000000001, 0, 0"
    })
    void shouldCheckAnIdInAHeader(String part, String hex, int accepted, int refreshCount) {
        Appender appender = validating("value");
        register("t-value", 1);
        var header = new RecordHeader(
                "__" + part + "_schema_id", ByteBuffer.wrap(HexFormat.of().parseHex(hex)), false);
        var record = new PlainRecord(null, ByteBuffer.allocate(1), List.of(header), 5);

        for (int round = 0; round < 2; round++) {
            append(
                    appender,
                    new BatchBuilder(BatchIntake.seed(PARTITION)).add(record).build());
            refreshes.forEach(refresh -> refresh.complete(view.image()));
            work();
        }

        assertThat(stored).hasSize(accepted);
        assertThat(errors).hasSize(2 - accepted);
        assertThat(refreshes).hasSize(refreshCount);
    }

    @Test
    void shouldKeepTheProducerIdsOfDeadLettersFromClients() {
        Appender appender = appender(Map.of(TopicConfig.DEAD_LETTERS, "true"));
        RecordBatch batch = new BatchBuilder(BatchIntake.seed(PARTITION))
                .producer(Forwarder.FIRST_RESERVED_PRODUCER_ID, 0, 0)
                .add(new byte[1], new byte[1], 5)
                .build();

        append(appender, batch);
        appender.appendForwarded(new AppendRequest(PARTITION, batch, Acks.ALL, OptionalLong.empty(), TIMEOUT_MILLIS));

        assertThat(errors).containsExactly(ErrorReason.ERROR_REASON_INVALID_REQUEST);
        assertThat(stored).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"AVRO, 1", "PROTOBUF, 0", "JSON, 0"})
    void shouldLetAHeaderOverrideAPrefixOnlyForAvro(SchemaType type, int accepted) {
        Appender appender = validating("value");
        register("t-value", 1, type);
        var header = new RecordHeader("__value_schema_id", ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 1}), false);
        var record = new PlainRecord(null, ByteBuffer.wrap(new byte[] {0, 0, 0, 0, 9}), List.of(header), 5);

        append(
                appender,
                new BatchBuilder(BatchIntake.seed(PARTITION)).add(record).build());
        refreshes.forEach(refresh -> refresh.complete(view.image()));
        work();

        assertThat(stored).hasSize(accepted);
        assertThat(errors).hasSize(1 - accepted);
    }

    @Test
    void shouldRejectABatchThatIsTooLargeToCheck() {
        append(validating("value"), batch(17 << 20));
        work();

        assertThat(errors).containsExactly(ErrorReason.ERROR_REASON_INVALID_REQUEST);
    }

    private Appender validating(String part) {
        return appender(Map.of(part + ".schema.validation", "id"));
    }

    /** The ids must be registered in order. */
    private void register(String subject, int id) {
        register(subject, id, SchemaType.AVRO);
    }

    private void register(String subject, int id, SchemaType type) {
        UUID hash = new UUID(0, id);
        var schema = new StoredSchema(type, CompressedText.of(""), List.of(), hash, hash, 0, new UUID(7, id));
        var schemas = view.image().schemas();
        long revision = schemas.subject(subject).revision();
        publish(
                view.image(),
                new SchemaChange.Register(subject, revision, schemas.loggedCompatibility(subject), schema).command());
    }

    private void publish(ClusterImage image, Command command) {
        var applied = CommandApply.apply(image, command, image.index() + 1);
        view.publish(applied.image(), applied.changes());
    }

    private static RecordBatch withIds(int... ids) {
        BatchBuilder builder = new BatchBuilder(BatchIntake.seed(PARTITION));
        for (int id : ids) {
            builder.add(new byte[1], new byte[] {0, 0, 0, 0, (byte) id}, 5);
        }
        return builder.build();
    }

    private static RecordBatch batch(int valueBytes) {
        return new BatchBuilder(BatchIntake.seed(PARTITION))
                .codec(Codec.ZSTD)
                .add(new byte[1], new byte[valueBytes], 5)
                .build();
    }

    private void append(Appender appender, RecordBatch batch) {
        append(appender, "only", batch);
    }

    private void append(Appender appender, String writer, RecordBatch batch) {
        appender.append(
                new AppendRequest(PARTITION, batch, Acks.ALL, OptionalLong.empty(), TIMEOUT_MILLIS),
                writer,
                outcome -> {
                    Failure failure = outcome.failure();
                    if (failure != null) {
                        errors.add(failure.reason());
                    }
                });
    }

    private void work() {
        while (!workers.isEmpty()) {
            workers.remove().run();
        }
    }

    private Appender appender(Map<String, String> settings) {
        ClusterImage image = new LaggingMetadata(2, FeatureLevel.SUPPORTED).image();
        List<List<BrokerId>> replicas = List.of(List.of(new BrokerId(1), new BrokerId(2)));
        Command creation = new Command.CreateTopic(PARTITION.topic(), "t", false, settings, replicas);
        publish(image, creation);
        var schemaIds = new SchemaIdCheck(view, () -> {
            refreshes.add(new CompletableFuture<>());
            return refreshes.get(refreshes.size() - 1);
        });
        PartitionAccess partitions = port(PartitionAccess.class, (proxy, method, arguments) -> {
            stored.add(((AppendRequest) arguments[0]).batch());
            uncommitted.add((AppendListener) arguments[1]);
            return null;
        });
        RequestListener listener = port(RequestListener.class, (proxy, method, arguments) -> null);
        LeaderHints hints = new LeaderHints(view, "client");
        return Appender.of(
                new ProduceParts(
                        view,
                        partitions,
                        hints,
                        listener,
                        budget,
                        new RewriteQueues(workers::add),
                        schemaIds,
                        new DueTimeCheck(CompletableFuture::new, () -> Long.MAX_VALUE)),
                () -> 0,
                () -> nanos);
    }

    private static <T> T port(Class<T> type, InvocationHandler calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls));
    }
}
