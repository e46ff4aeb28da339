package io.thalweg.broker.rpc.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.rpc.Code;
import io.grpc.Context;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.KafkaLibrary;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.ScriptedClient;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.broker.rpc.authorization.TopicCheck;
import io.thalweg.broker.runtime.access.CommittedBatches;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.access.Subscription;
import io.thalweg.codec.compression.Codec;
import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.Quota;
import io.thalweg.proto.v1.ClosePartition;
import io.thalweg.proto.v1.FetchCommand;
import io.thalweg.proto.v1.FetchCredit;
import io.thalweg.proto.v1.FetchEvent;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchResponse;
import io.thalweg.proto.v1.OpenPartition;
import io.thalweg.stream.FilePayload;
import io.thalweg.stream.Payload;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.IntFunction;
import org.assertj.core.util.Lists;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer's stream, worked on when the test says so. */
final class FetchStreamTest {

    static final UUID TOPIC = new UUID(7, 7);
    private static final UUID NO_TOPIC = new UUID(8, 8);
    private static final int MESSAGE = 1_000;

    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private final ScriptedClient<FetchAnswer> client = new ScriptedClient<>();
    private final OpenCount all = new OpenCount(3);
    private final ScriptedAccess access = new ScriptedAccess(image());
    private final FetchParts parts;
    private final Deque<Runnable> timeouts = new ArrayDeque<>();
    private final FetchStream stream;
    private final WatchedPool pool = new WatchedPool();
    private boolean fromDisk;
    private @Nullable RecordBatch onDisk;
    private int subscribed;
    private int fileAttempts;
    private @Nullable BrokerId inRack;
    private @Nullable Refusal refusal;

    FetchStreamTest() {
        ImageView view = access.view;
        parts = new FetchParts(
                view,
                partitions(),
                new LeaderHints(view, "client"),
                nothing(RequestListener.class),
                tasks::add,
                Runnable::run,
                pool.payloads(),
                port(ScheduledExecutorService.class, (proxy, method, arguments) -> {
                    timeouts.add((Runnable) arguments[0]);
                    return null;
                }));
        stream = new FetchStream(client, parts, new PartitionNames(view), all, access.caller("alice"));
    }

    @Test
    void shouldReadCommandsOnlyAsTheyAreObeyed() {
        // when
        stream.onNext(credit(1));
        stream.onNext(credit(1));

        // then
        assertThat(client.requested).isEqualTo(FetchStream.COMMANDS_READ_AHEAD);
        work();
        assertThat(client.requested).isEqualTo(FetchStream.COMMANDS_READ_AHEAD + 2);
    }

    @Test
    void shouldObeyNothingWhileTheClientDoesNotRead() {
        // given
        client.ready = false;

        // when
        stream.onNext(open(1, NO_TOPIC));
        work();

        // then: no answer waits for the client, and no more commands are asked for
        assertThat(client.heard).isEmpty();
        assertThat(client.requested).isEqualTo(FetchStream.COMMANDS_READ_AHEAD);

        // when
        client.read();
        work();

        // then
        assertThat(client.heard).hasSize(1);
        assertThat(client.requested).isEqualTo(FetchStream.COMMANDS_READ_AHEAD + 1);
    }

    @Test
    void shouldRedirectAnIdleSubscriptionOnceAFollowerInItsRackIsReady() {
        // given
        refusal = new Refusal.OffsetNotYetAvailable(1, 0);
        OpenPartition.Builder open = open(1, TOPIC).getOpen().toBuilder();
        stream.onNext(FetchCommand.newBuilder()
                .setOpen(open.setRack("a").setFromFollower(true))
                .build());
        stream.onNext(credit(1));
        work();
        assertThat(client.heard).as("waits for the high watermark").isEmpty();

        // when
        inRack = new BrokerId(2);
        timeouts.remove().run();
        work();

        // then
        assertThat(client.heard)
                .extracting(answer -> answer.event().getRedirect().getBrokerId())
                .containsExactly(2);
        assertThat(subscribed).isZero();
    }

    @Test
    void shouldStartNoTimerForConsumersWithoutARack() {
        stream.onNext(open(1, TOPIC));
        stream.onNext(credit(1));
        work();

        assertThat(timeouts).isEmpty();
    }

    @Test
    void shouldEndAHalfClosedStreamOnlyWhenItsCommandsAreObeyed() {
        // given
        client.ready = false;
        stream.onNext(open(1, NO_TOPIC));
        stream.onCompleted();

        // when
        work();

        // then
        assertThat(client.completed).isFalse();
        client.read();
        work();
        assertThat(client.heard).hasSize(1);
        assertThat(client.completed).isTrue();
    }

    @Test
    void shouldRefuseASubscriptionAboveTheBoundAndKeepTheOthers() {
        // when
        for (int number = 1; number <= 4; number++) {
            stream.onNext(open(number, TOPIC));
        }
        work();

        // then
        assertThat(client.heard).hasSize(1);
        FetchEvent refusal = client.heard.get(0).event();
        assertThat(refusal.getSubscription()).isEqualTo(4);
        assertThat(refusal.getEnded().getCode()).isEqualTo(Code.RESOURCE_EXHAUSTED_VALUE);
        assertThat(subscribed).isEqualTo(3);
    }

    @Test
    void shouldGiveTheRoomOfClosedSubscriptionsBack() {
        // given
        stream.onNext(open(1, TOPIC));
        stream.onNext(open(2, TOPIC));
        work();
        assertThat(all.open()).isEqualTo(2);

        // when
        stream.onNext(close(1));
        work();

        // then
        assertThat(all.open()).isEqualTo(1);
        stream.onError(new IllegalStateException("gone"));
        work();
        assertThat(all.open()).isZero();
        assertThat(subscribed).isZero();
    }

    @Test
    void shouldLetOtherStreamsAtTheThreadAfterARound() {
        // given: a partition that never ends
        stream.onNext(open(1, TOPIC));
        stream.onNext(credit(Long.MAX_VALUE));

        // when
        tasks.remove().run();

        // then: it stopped by itself and put the rest at the end of the queue
        assertThat(client.heard).hasSizeBetween(1, 50);
        assertThat(tasks).hasSize(1);
    }

    @Test
    void shouldSendNothingMoreWhileTheClientDoesNotRead() {
        // given
        stream.onNext(open(1, TOPIC));
        stream.onNext(credit(Long.MAX_VALUE));
        tasks.remove().run();
        client.ready = false;
        int before = client.heard.size();

        // when
        work();

        // then
        assertThat(client.heard).hasSize(before);
        assertThat(tasks).isEmpty();
    }

    @Test
    void shouldGiveBackTheMemoryOfWhatItDoesNotSend() {
        // given: a partition that is read from the disk, and refused afterwards
        fromDisk = true;
        stream.onNext(open(1, TOPIC));
        stream.onNext(credit(1));

        // when
        work();

        // then
        assertThat(client.heard).hasSize(1);
        assertThat(client.heard.get(0).event().hasEnded()).isTrue();
        assertThat(pool.account()).isEqualTo("1 given, 0 held");
    }

    @Test
    void shouldConvertKafkaRecordsFromTheDiskAndGoOnInsideALargeBatch() {
        // given
        BatchSeed seed = new BatchSeed(7, 7, 0);
        RecordBatch stored =
                KafkaLibrary.stored(KafkaLibrary.sent(Codec.LZ4, KafkaLibrary.records(50, 100_000)), seed, 0);
        onDisk = stored;

        // when
        stream.onNext(open(1, TOPIC));
        stream.onNext(credit(Long.MAX_VALUE));
        work();

        // then
        assertThat(client.heard).hasSize(2).allMatch(answer -> answer.batches() == null);
        assertThat(client.heard)
                .flatMap(answer -> Lists.newArrayList(
                        RecordBatches.of(answer.event().getData().getBatches().asReadOnlyByteBuffer())))
                .allMatch(batch -> batch.crcMatches(seed) && !batch.hasKafkaRecords())
                .flatMap(KafkaLibrary::walked)
                .isEqualTo(KafkaLibrary.walked(stored));
        assertThat(pool.account()).isEqualTo("2 given, 0 held");
    }

    @Test
    void shouldSendKafkaRecordsAsStoredToAClientThatDecodesThem() {
        // given
        RecordBatch stored = KafkaLibrary.stored(
                KafkaLibrary.sent(Codec.LZ4, KafkaLibrary.records(5, 100)), new BatchSeed(7, 7, 0), 0);
        onDisk = stored;
        FetchCommand.Builder open = open(1, TOPIC).toBuilder();
        open.getOpenBuilder().setAsStored(true);

        // when
        stream.onNext(open.build());
        stream.onNext(credit(Long.MAX_VALUE));
        work();

        // then
        assertThat(client.heard).hasSize(1);
        try (Payload sent = Objects.requireNonNull(client.heard.get(0).batches())) {
            assertThat(sent.bytes()).isEqualTo(stored.bytes());
        }
    }

    @ParameterizedTest
    @CsvSource({"true,true,true,4", "false,true,true,0", "true,false,true,0", "true,true,false,0"})
    void shouldTryFilesOnlyIfConnectionAndClientTakeThemAndLessOftenAfterEachFailure(
            boolean plaintextDirect, boolean asStored, boolean allowUnverified, int attempts) throws Exception {
        // given
        FetchStream other = Context.ROOT
                .withValue(FilePayload.SUPPORTED, plaintextDirect)
                .call(() -> new FetchStream(
                        new ScriptedClient<>(), parts, new PartitionNames(access.view), all, access.caller("alice")));
        FetchCommand.Builder open = open(1, TOPIC).toBuilder();
        open.getOpenBuilder().setAsStored(asStored).setAllowUnverified(allowUnverified);

        // when
        other.onNext(open.build());
        other.onNext(credit(10 * MESSAGE));
        work();

        // then: before the reads 1, 2, 4 and 7
        assertThat(fileAttempts).isEqualTo(attempts);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldPushAtTheRateOfTheQuota(boolean fromFollower) {
        // given
        access.change(edit -> edit.put(new Quota("alice", 0, 100L * MESSAGE, 0)));
        stream.onNext(open(fromFollower));
        stream.onNext(credit(5_000L * MESSAGE));

        // when
        access.pass(10_000, this::work);

        // then
        assertThat(client.heard.size()).isBetween(980, 1_020);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldEndAnIdleSubscriptionWhenRulesBeginToBeEnforced(boolean fromFollower) {
        // given
        stream.onNext(open(fromFollower));
        work();

        // when
        access.change(edit -> edit.mode(AccessMode.ENFORCE));
        work();

        // then
        assertThat(client.heard).hasSize(1);
        assertThat(client.heard.get(0).event().getEnded().getMessage()).contains("may not read topic:orders");
        assertThat(subscribed).isZero();
        assertThat(client.failure).isNull();
    }

    @Test
    void shouldShareItsDebtWithAUnaryFetchThatAnswersInTimeWithoutBatches() {
        // given
        access.change(edit -> edit.put(new Quota("alice", 0, 1, 0)));
        stream.onNext(open(1, TOPIC));
        stream.onNext(credit(1));
        work();
        var unary = new ScriptedClient<FetchResponse>();
        Caller caller = access.caller("alice");
        new UnaryFetch(
                        FetchRequest.getDefaultInstance(),
                        new PartitionId(new TopicId(TOPIC), 0),
                        unary,
                        parts,
                        new TopicCheck(caller, Operation.READ),
                        caller)
                .start(1);
        work();
        assertThat(unary.heard).isEmpty();

        // when
        timeouts.remove().run();
        work();

        // then
        assertThat(unary.completed).isTrue();
        assertThat(unary.heard.get(0).getBatches().size()).isZero();
    }

    private void work() {
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
    }

    static FetchCommand open(int number, UUID topic) {
        ByteBuffer id = ByteBuffer.allocate(16)
                .putLong(topic.getMostSignificantBits())
                .putLong(topic.getLeastSignificantBits())
                .flip();
        return FetchCommand.newBuilder()
                .setOpen(OpenPartition.newBuilder().setSubscription(number).setTopicId(ByteString.copyFrom(id)))
                .build();
    }

    private static FetchCommand open(boolean fromFollower) {
        FetchCommand.Builder command = open(1, TOPIC).toBuilder();
        command.getOpenBuilder().setFromFollower(fromFollower);
        return command.build();
    }

    private static FetchCommand close(int number) {
        return FetchCommand.newBuilder()
                .setClose(ClosePartition.newBuilder().setSubscription(number))
                .build();
    }

    static FetchCommand credit(long bytes) {
        return FetchCommand.newBuilder()
                .setCredit(FetchCredit.newBuilder().setBytes(bytes))
                .build();
    }

    /** Partitions that always have one more message. */
    private PartitionAccess partitions() {
        return port(PartitionAccess.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "onCommitted" -> {
                subscribed++;
                yield (Subscription) () -> subscribed--;
            }
            case "readReplica" -> "a".equals(arguments[1]) ? inRack : null;
            case "localStart" -> OptionalLong.empty();
            case "openFiles" -> {
                fileAttempts++;
                yield null;
            }
            case "read" -> {
                if (refusal != null) {
                    yield new Outcome.Refused<>(refusal);
                }
                if (onDisk != null) {
                    ByteBuffer memory = (ByteBuffer) ((IntFunction<?>) arguments[4]).apply(onDisk.length());
                    long end = onDisk.nextOffset();
                    yield new Outcome.Found<>(new CommittedBatches(
                            List.of(memory.put(onDisk.bytes()).flip()), end, end, 0, 1));
                }
                if (fromDisk) {
                    Object memory = ((IntFunction<?>) arguments[4]).apply(MESSAGE);
                    assertThat(memory).isInstanceOf(ByteBuffer.class);
                    yield new Outcome.Refused<>(new Refusal.NotReady());
                }
                long offset = (Long) arguments[1];
                yield new Outcome.Found<>(
                        new CommittedBatches(List.of(ByteBuffer.allocate(MESSAGE)), offset + 1, Long.MAX_VALUE, 0, 1));
            }
            default -> throw new UnsupportedOperationException(method.getName());
        });
    }

    static <T> T nothing(Class<T> port) {
        return port(port, (proxy, method, arguments) -> null);
    }

    static <T> T port(Class<T> port, InvocationHandler handler) {
        return port.cast(Proxy.newProxyInstance(port.getClassLoader(), new Class<?>[] {port}, handler));
    }

    static ClusterImage image() {
        BrokerId broker = new BrokerId(1);
        UUID storage = new UUID(1, 1);
        BrokerRegistration registration = new BrokerRegistration(
                broker, storage, storage, new TreeMap<>(), "", RestartKind.LOSSY, BrokerEpoch.NONE, 0, List.of(), 1);
        Map<String, String> config = Map.of("min.insync.replicas", "1");
        Command creation =
                new Command.CreateTopic(new TopicId(TOPIC), "orders", false, config, List.of(List.of(broker)));
        ClusterImage image = applied(ClusterImage.empty(new UUID(1, 1)), new Command.RegisterBroker(registration));
        BrokerIdentity identity = Objects.requireNonNull(image.broker(broker)).identity();
        return applied(applied(image, new Command.ActivateBroker(identity)), creation);
    }

    private static ClusterImage applied(ClusterImage image, Command command) {
        Applied applied = CommandApply.apply(image, command, image.index() + 1);
        assertThat(applied.reply().accepted()).as("%s", applied.reply()).isTrue();
        return applied.image();
    }
}
