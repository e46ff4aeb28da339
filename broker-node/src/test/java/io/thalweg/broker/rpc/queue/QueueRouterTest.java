package io.thalweg.broker.rpc.queue;

import static io.thalweg.broker.rpc.queue.TwoBrokers.GROUP;
import static io.thalweg.broker.rpc.queue.TwoBrokers.reason;
import static io.thalweg.broker.rpc.queue.TwoBrokers.result;
import static io.thalweg.broker.rpc.queue.TwoBrokers.soon;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordHeader;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.broker.rpc.peer.PeerSettings;
import io.thalweg.broker.rpc.queue.leader.Receipt;
import io.thalweg.broker.runtime.share.ShareGroups;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.broker.security.quota.Throttle;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ReceiveRequest;
import io.thalweg.proto.v1.ReceiveResponse;
import io.thalweg.proto.v1.ReceivedRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class QueueRouterTest {
    private static final int MEMORY_BYTES = 64 << 20;

    private final TwoBrokers brokers = new TwoBrokers();
    private final ScriptedShares shares = brokers.shares;
    private final ScriptedAccess access = new ScriptedAccess();
    private QueueRouter router = router(MEMORY_BYTES);

    private final class Call implements Worker {
        final CompletableFuture<List<ReceivedRecord>> records = new CompletableFuture<>();
        final CompletableFuture<Boolean> ended = new CompletableFuture<>();
        final Throttle throttle = access.caller("ann").throttle(Direction.FETCH);
        volatile boolean forbidden;

        @Override
        public void requireRights() throws RejectedException {
            if (forbidden) {
                throw new RejectedException(Failure.of(ErrorReason.ERROR_REASON_FORBIDDEN, "revoked"));
            }
        }

        @Override
        public Throttle throttle() {
            return throttle;
        }

        @Override
        public CompletableFuture<?> ended() {
            return ended;
        }

        @Override
        public CompletableFuture<ShareGroups.Creation> attributed(CompletableFuture<ShareGroups.Creation> creation) {
            return creation;
        }

        @Override
        public boolean isGone() {
            return ended.isDone();
        }

        @Override
        public void respond(ReceiveResponse response) {
            records.complete(response.getRecordsList());
        }

        @Override
        public void fail(Failure failure) {
            records.completeExceptionally(new RejectedException(failure));
        }
    }

    @AfterEach
    void stop() {
        brokers.close();
    }

    @Test
    void shouldCreateTheGroupOnceAndLockNoMoreThanWasAskedFor() {
        Topic topic = brokers.topic("jobs", 4);
        IntStream.range(0, 4).forEach(partition -> shares.add(topic, partition, 3));

        assertThat(receive(request(7), topic)).hasSize(7);
        assertThat(receive(request(0), topic)).hasSize(1);

        assertThat(shares.locked).hasValue(8);
        assertThat(shares.creations).containsExactly(ShareSettingCatalogue.nativeSettings(Map.of()));
    }

    @Test
    void shouldAcceptARedeliveryForAnotherGroupWithoutSendingIt() {
        Topic topic = brokers.topic("jobs", 2);
        for (String target : List.of("jobs/other", "jobs/" + GROUP.value(), "source/other")) {
            var header = new RecordHeader("thalweg.redelivery", StandardCharsets.UTF_8.encode(target));
            shares.add(topic, 1, 1, new PlainRecord(null, null, List.of(header), 0));
        }

        assertThat(receive(request(1), topic))
                .extracting(ReceivedRecord::getOffset)
                .containsExactly(1L);
        assertThat(receive(request(1), topic))
                .extracting(ReceivedRecord::getOffset)
                .containsExactly(2L);

        assertThat(shares.acknowledged).singleElement().satisfies(skipped -> {
            assertThat(skipped.firstOffset()).isZero();
            assertThat(skipped.outcome()).isEqualTo(ShareOutcome.ACCEPT);
        });
    }

    @Test
    void shouldCarryEveryFieldFromAnotherBroker() throws RejectedException {
        Topic topic = brokers.topic("jobs", 2);
        var header = new RecordHeader("h", ByteBuffer.wrap(new byte[] {9}));
        shares.add(topic, 1, 1, new PlainRecord(ByteBuffer.allocate(0), null, List.of(header), 77));

        ReceivedRecord record = receive(request(1).setLockMillis(4_000), topic).get(0);

        assertThat(record.toBuilder().clearReceipt().build())
                .isEqualTo(ReceivedRecord.newBuilder()
                        .setTopic("jobs")
                        .setPartition(1)
                        .setKey(ByteString.EMPTY)
                        .addHeaders(io.thalweg.proto.v1.RecordHeader.newBuilder()
                                .setName("h")
                                .setValue(ByteString.copyFrom(new byte[] {9})))
                        .setTimestampMillis(77)
                        .setDeliveryCount(1)
                        .setAttempt(1)
                        .setLockMillis(4_000)
                        .build());
        PartitionId remote = new PartitionId(topic.id(), 1);
        assertThat(Receipt.decode(GROUP, record.getReceipt()))
                .isEqualTo(new Receipt(remote, 0, new LockClaim.Delivery(2, 3, 1)));
        assertThat(result(brokers.leaders.figures(new ShareKey(GROUP, remote))))
                .isEqualTo(new ShareFigures(1, 2, 3, 4, 5, 6, 7, 8, true));
    }

    @Test
    void shouldTakeTurnsAmongTopicsAndPartitions() {
        Topic large = brokers.topic("large", 3);
        Topic small = brokers.topic("small", 1);
        IntStream.range(0, 3).forEach(partition -> shares.add(large, partition, 100));
        shares.add(small, 0, 100);
        receive(request(1), large, small);

        assertThat(sources(12, request(1), large, small))
                .isEqualTo(Map.of("large-0", 2L, "large-1", 2L, "large-2", 2L, "small-0", 6L));
    }

    @Test
    void shouldPreferLocalPartitionsOnRequestWithoutStarvingOthers() {
        Topic topic = brokers.topic("jobs", 2);
        IntStream.range(0, 2).forEach(partition -> shares.add(topic, partition, 100));
        receive(request(1), topic);

        assertThat(sources(32, request(1).setPreferLocal(true), topic)).isEqualTo(Map.of("jobs-0", 30L, "jobs-1", 2L));
    }

    @Test
    void shouldWatchEachPartitionOnceForAnyNumberOfWaitingCalls() {
        Topic topic = brokers.topic("jobs", 1_000);
        List<Call> calls = IntStream.range(0, 300).mapToObj(i -> waiting(topic)).toList();
        settle();
        assertThat(shares.watches).hasValue(1_000);
        assertThat(shares.acquires).hasValue(0);

        shares.add(topic, 777, 1);

        soon(() -> assertThat(shares.watches).hasValue(1_001));
        assertThat(calls).filteredOn(call -> call.records.isDone()).hasSize(1);
        assertThat(shares.acquires).hasValue(2);

        shares.add(topic, 3, 299);

        assertThat(calls).allSatisfy(call -> assertThat(result(call.records)).hasSize(1));
        assertThat(shares.locked).hasValue(300);
    }

    @Test
    void shouldNotRelyOnAReportIfItDoesNotWait() {
        Topic topic = brokers.topic("jobs", 4);
        assertThat(receive(request(1), topic)).isEmpty();

        shares.wakes = false;
        shares.add(topic, 3, 1);

        assertThat(receive(request(1), topic)).hasSize(1);
    }

    @Test
    void shouldAskALeaderThatHasNotReportedYetBeforeItRespondsWithoutRecords() {
        Topic topic = brokers.topic("jobs", 2);
        shares.wakes = false;
        shares.add(topic, 1, 1);

        assertThat(receive(request(1).setWaitMillis(1_000), topic)).hasSize(1);
    }

    @Test
    void shouldRespondBeforeTheDeadline() {
        Topic topic = brokers.topic("jobs", 2);

        Call call = start(request(1).setWaitMillis(60_000), Duration.ofMillis(50), topic);

        assertThat(result(call.records)).isEmpty();
    }

    @Test
    void shouldUnlockRecordsThatArriveAfterTheWorkerHasGone() {
        Topic topic = brokers.topic("jobs", 2);
        CompletableFuture<Boolean> slow = delay(1);
        shares.add(topic, 1, 1);
        Call call = waiting(topic);
        soon(() -> assertThat(shares.locked).hasValue(1));

        call.ended.complete(true);
        slow.complete(true);

        awaitUnlocked(1);
        assertThat(call.records).isNotDone();
        soon(() -> assertThat(router.heldBytes()).isZero());
    }

    @Test
    void shouldWithholdAndUnlockRecordsWhenTheRightIsRevoked() {
        Topic topic = brokers.topic("jobs", 1);
        CompletableFuture<Boolean> slow = delay(0);
        shares.add(topic, 0, 1);
        Call call = waiting(topic);
        soon(() -> assertThat(shares.locked).hasValue(1));

        call.forbidden = true;
        slow.complete(true);

        assertThat(reason(call.records)).isEqualTo(ErrorReason.ERROR_REASON_FORBIDDEN);
        awaitUnlocked(1);
    }

    @Test
    void shouldPassAWakeUpOnWhenTheWokenCallFails() {
        Topic topic = brokers.topic("jobs", 1);
        Call first = waiting(topic);
        settle();
        Call second = waiting(topic);
        settle();

        first.forbidden = true;
        shares.add(topic, 0, 1);

        assertThat(result(second.records)).hasSize(1);
    }

    @Test
    void shouldNotLetLocksRunWhileASlowLeaderFillsTheResponse() {
        Topic topic = brokers.topic("jobs", 2);
        CompletableFuture<Boolean> slow = delay(0);
        shares.wakes = false;
        shares.add(topic, 0, 1);
        shares.add(topic, 1, 1);

        List<ReceivedRecord> records = receive(request(2).setLockMillis(400), topic);

        assertThat(records).map(ReceivedRecord::getPartition).containsExactly(1);
        slow.complete(true);
        soon(() -> assertThat(shares.acknowledged).hasSize(shares.locked.get() - 1));
    }

    @Test
    void shouldKeepAResponseWithinItsSizeButForAFirstRecord() {
        Topic topic = brokers.topic("jobs", 1);
        shares.add(topic, 0, 4, PlainRecord.of(null, new byte[4_000], 5));

        assertThat(receive(request(1).setMaxBytes(10), topic)).hasSize(1);
        assertThat(receive(request(3).setMaxBytes(10_000), topic)).hasSize(2);

        awaitUnlocked(1);
    }

    @Test
    void shouldFailTheDeliveryOfARecordThatNoMessageCanHold() {
        Topic topic = brokers.topic("jobs", 2);
        shares.add(topic, 1, 1, PlainRecord.of(null, new byte[PeerSettings.MAX_MESSAGE_BYTES], 5));
        shares.add(topic, 1, 1);

        assertThat(receive(request(1), topic)).map(ReceivedRecord::getOffset).containsExactly(1L);

        assertThat(shares.acknowledged).map(Acknowledgement::outcome).containsExactly(ShareOutcome.RELEASE);
    }

    @Test
    void shouldHideAFailingPartitionAndOutlastAnOutageOfAll() {
        Topic topic = brokers.topic("jobs", 2);
        shares.failures.put(0, ShareError.NOT_LEADER);
        assertThat(receive(request(1), topic)).isEmpty();

        shares.failures.put(1, ShareError.COORDINATOR_UNAVAILABLE);
        shares.add(topic, 0, 1);
        int asked = shares.acquires.get();
        Call call = start(request(1), TwoBrokers.TIMEOUT, topic);
        soon(() -> assertThat(shares.acquires).hasValueGreaterThan(asked + 4));
        assertThat(call.records).isNotDone();
        shares.failures.remove(0);

        assertThat(result(call.records)).hasSize(1);
    }

    @Test
    void shouldReportAnOutageOfAllPartitionsInsteadOfAnEmptyQueue() {
        Topic topic = brokers.topic("jobs", 1);
        Topic damaged = brokers.topic("damaged", 1);

        shares.failures.put(0, ShareError.NOT_LEADER);
        assertThat(reason(start(request(1).setWaitMillis(0), Duration.ofSeconds(1), topic).records))
                .isEqualTo(ErrorReason.ERROR_REASON_NOT_LEADER);
        shares.failures.put(0, ShareError.CORRUPT_BATCH);
        assertThat(reason(start(request(1), TwoBrokers.TIMEOUT, damaged).records))
                .isEqualTo(ErrorReason.ERROR_REASON_CORRUPT_BATCH);
    }

    @Test
    void shouldFollowAPartitionToItsNewLeader() {
        Topic topic = brokers.topic("jobs", 2);
        Call call = waiting(topic);
        soon(() -> assertThat(shares.watches).hasValue(2));

        brokers.killSecond();
        shares.add(topic, 1, 1);
        brokers.fenceSecond();

        assertThat(result(call.records)).hasSize(1);
    }

    @Test
    void shouldWatchANewLeaderWhileTheOldOneIsSilent() {
        Topic topic = brokers.topic("jobs", 2);
        waiting(topic);
        soon(() -> assertThat(shares.watches).hasValue(2));

        brokers.handOffFromSecond(new PartitionId(topic.id(), 1));
        settle();

        assertThat(shares.watches).hasValue(3);
    }

    @Test
    void shouldCreateADeletedGroupAgainUnlessTheCallForbidsIt() {
        Topic topic = brokers.topic("jobs", 1);
        receive(request(1), topic);
        shares.groupExists = false;
        shares.add(topic, 0, 1);

        assertThat(reason(start(request(1).setRequireGroup(true), TwoBrokers.TIMEOUT, topic).records))
                .isEqualTo(ErrorReason.ERROR_REASON_GROUP_NOT_FOUND);
        assertThat(shares.creations).hasSize(1);
        assertThat(receive(request(1), topic)).hasSize(1);
        assertThat(shares.creations).hasSize(2);
    }

    @Test
    void shouldEndWaitingCallsWhenTheirTopicIsDeletedOrTheBrokerStops() {
        Topic deleted = brokers.topic("deleted", 1);
        Call onDeleted = waiting(deleted);
        Call onKept = waiting(brokers.topic("kept", 1));
        settle();

        brokers.metadata.apply(new Command.DeleteTopic(deleted.id()));
        assertThat(reason(onDeleted.records)).isEqualTo(ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND);
        assertThat(onKept.records).isNotDone();
        router.stop();
        assertThat(result(onKept.records)).isEmpty();
    }

    @Test
    void shouldAskForNoMoreRecordsWhileUnsentResponsesFillItsMemory() {
        router = router(ReceiveMemory.MAX_RESERVATION_BYTES);
        Topic topic = brokers.topic("jobs", 1);
        shares.add(topic, 0, 2);
        Call first = waiting(topic);
        assertThat(result(first.records)).hasSize(1);

        Call second = waiting(topic);
        settle();
        assertThat(shares.locked).hasValue(1);
        first.ended.complete(true);

        assertThat(result(second.records)).hasSize(1);
    }

    @Test
    void shouldRefuseCallsBeyondItsLimitUntilOthersEnd() {
        Topic topic = brokers.topic("jobs", 1);
        Call first = waiting(topic);
        IntStream.range(1, QueueRouter.MAX_CALLS).forEach(i -> waiting(topic));

        assertThat(reason(waiting(topic).records)).isEqualTo(ErrorReason.ERROR_REASON_OVERLOADED);
        first.ended.complete(true);
        settle();
        assertThat(receive(request(1), topic)).isEmpty();
    }

    @Test
    void shouldRefuseGroupsBeyondItsLimitOnPartitions() throws RejectedException {
        Topic topic = brokers.topic("jobs", 1_000);
        Demand demand = Demand.of(request(1).setWaitMillis(60_000).build(), Long.MAX_VALUE);
        for (int group = 0; group < QueueRouter.MAX_PARTITIONS / 1_000; group++) {
            router.receive(new GroupId("g" + group), List.of(topic), demand, new Call());
        }

        assertThat(reason(waiting(topic).records)).isEqualTo(ErrorReason.ERROR_REASON_OVERLOADED);
    }

    private QueueRouter router(long memoryBytes) {
        QueueRouter created = new QueueRouter(brokers.parts(), memoryBytes);
        created.start();
        return created;
    }

    private static ReceiveRequest.Builder request(int maxRecords) {
        return ReceiveRequest.newBuilder().setMaxRecords(maxRecords);
    }

    private Call start(ReceiveRequest.Builder request, Duration deadline, Topic... topics) {
        Call call = new Call();
        try {
            router.receive(GROUP, List.of(topics), Demand.of(request.build(), deadline.toNanos()), call);
        } catch (RejectedException e) {
            call.fail(e.failure());
        }
        return call;
    }

    private Call waiting(Topic topic) {
        return start(request(1).setWaitMillis(60_000), Duration.ofMinutes(2), topic);
    }

    private List<ReceivedRecord> receive(ReceiveRequest.Builder request, Topic... topics) {
        Call call = start(request, TwoBrokers.TIMEOUT, topics);
        List<ReceivedRecord> records = result(call.records);
        call.ended.complete(true);
        settle();
        return records;
    }

    /** Counts from which partitions so many calls receive. */
    private Map<String, Long> sources(int calls, ReceiveRequest.Builder request, Topic... topics) {
        return IntStream.range(0, calls)
                .mapToObj(i -> receive(request, topics).get(0))
                .collect(Collectors.groupingBy(
                        record -> record.getTopic() + "-" + record.getPartition(), Collectors.counting()));
    }

    private CompletableFuture<Boolean> delay(int partition) {
        CompletableFuture<Boolean> delay = new CompletableFuture<>();
        shares.delays.put(partition, delay);
        return delay;
    }

    private void awaitUnlocked(int count) {
        soon(() -> assertThat(shares.acknowledged)
                .map(Acknowledgement::outcome)
                .isEqualTo(Collections.nCopies(count, ShareOutcome.UNLOCK)));
    }

    /** Returns when the router has run what was posted, and what that posted in turn. */
    private void settle() {
        for (int round = 0; round < 10; round++) {
            result(CompletableFuture.runAsync(() -> {}, brokers.thread));
        }
    }
}
