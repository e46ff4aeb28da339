package io.thalweg.broker.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.share.ShareError;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.Operation;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import thalweg.shaded.kafka.common.Uuid;

/** Broker 1 leads the partitions 0 to 2 of the topic, and broker 2 leads partition 3. */
final class PendingShareFetchTest {

    private static final TopicId TOPIC = new TopicId(new UUID(7, 7));
    private static final BrokerId SELF = new BrokerId(1);
    private static final GroupId GROUP = new GroupId("g");

    private final ScriptedLeader leader = new ScriptedLeader();
    private final ScriptedAccess access = new ScriptedAccess(image());
    private final ShareSession session = new ShareSession(new ShareSession.Member(GROUP, "m"));
    private final ScriptedPort port = new ScriptedPort();

    PendingShareFetchTest() {
        session.update(List.of(partition(0), partition(1), partition(2)), List.of(), any -> true);
    }

    @Test
    void shouldLockNoMoreThanRequestedAndServeThePartitionsInTurn() {
        leader.offer(0, 0, 1);
        leader.offer(1, 0, 1, 2, 3, 4);
        leader.offer(2, 0, 1, 2, 3, 4);

        assertThat(outcome(start(fetch(3)))).containsExactly("0: 2", "1: 1");
        assertThat(outcome(start(fetch(3)))).containsExactly("2: 3");
        assertThat(leader.calls).containsExactly("acquire 3 of 0", "acquire 1 of 1", "acquire 3 of 2");
    }

    @Test
    void shouldStopAtTheByteLimit() {
        port.allowedBytes = 50;
        leader.offer(0, 0);
        leader.offer(1, 0);

        assertThat(outcome(start(fetch(10)))).containsExactly("0: 1");
    }

    @Test
    void shouldWaitForARecordAndThenStopWatching() {
        var result = start(fetch(10));
        port.pass(499);
        assertThat(result).isNotDone();

        leader.offer(2, 8);
        port.pass(0);

        assertThat(outcome(result)).containsExactly("2: 1");
        assertThat(leader.waiters).isEmpty();
        assertThat(port.timers).isEmpty();
    }

    @Test
    void shouldWatchAgainIfAnotherConsumerWasFaster() {
        var result = start(fetch(10));
        leader.offer(1);
        port.pass(0);
        assertThat(leader.waiters).containsOnlyKeys(0, 1, 2);

        port.pass(500);

        assertThat(outcome(result)).isEmpty();
    }

    @Test
    void shouldReportFailedPartitionsAfterAShortWait() {
        var unknown = new NamedPartition(new Uuid(9, 9), 7);
        session.update(List.of(partition(3), partition(-1), unknown), List.of(), any -> true);
        leader.failures.put(0, ShareError.COORDINATOR_UNAVAILABLE);

        var result = start(fetch(10));
        assertThat(result).isNotDone();
        port.pass(PendingShareFetch.ERROR_WAIT_MILLIS);

        assertThat(outcome(result))
                .containsExactly(
                        "0: KAFKA_STORAGE_ERROR",
                        "3: NOT_LEADER_OR_FOLLOWER",
                        "-1: UNKNOWN_TOPIC_OR_PARTITION",
                        "7: UNKNOWN_TOPIC_ID");
    }

    @Test
    void shouldLockNothingWhileTheQuotaIsExhausted() {
        port.allowedBytes = 0;
        leader.offer(0, 0);
        var result = start(fetch(10));
        port.pass(100);
        assertThat(leader.calls).isEmpty();

        port.allowedBytes = 1_000;
        port.pass(PendingShareFetch.RETRY_MILLIS);

        assertThat(outcome(result)).containsExactly("0: 1");
    }

    @Test
    void shouldApplyAnAclThatIsRemovedDuringTheWait() {
        var read = ScriptedAccess.allow("alice", Right.topic(Operation.READ, "t"));
        var join = ScriptedAccess.allow("alice", Right.group(Operation.READ, "g"));
        access.change(edit -> edit.mode(AccessMode.ENFORCE).put(read).put(join));
        var result = start(fetch(10));

        access.change(edit -> edit.remove(read));
        leader.offer(1, 0);
        port.pass(PendingShareFetch.ERROR_WAIT_MILLIS + 1);

        assertThat(outcome(result)).containsExactly("1: TOPIC_AUTHORIZATION_FAILED");
    }

    @Test
    void shouldUnlockRecordsThatArriveAfterTheConnectionHasClosed() {
        leader.gate = new CompletableFuture<>();
        leader.offer(0, 4, 5);
        PendingShareFetch fetch = fetch(10);
        var result = start(fetch);

        fetch.abandon();
        leader.gate.complete(null);
        port.pass(0);

        assertThat(outcome(result)).isEmpty();
        assertThat(leader.calls).containsExactly("acquire 10 of 0", "UNLOCK 4-5");
    }

    @Test
    void shouldNotAskEveryPartitionWhileEachTakesLong() {
        leader.gate = new CompletableFuture<>();
        var result = start(fetch(10));

        port.pass(PendingShareFetch.MAX_PASS_MILLIS);
        leader.gate.complete(null);
        port.pass(0);

        assertThat(outcome(result)).isEmpty();
        assertThat(session.partitions()).containsExactly(partition(1), partition(2), partition(0));
    }

    private PendingShareFetch fetch(int maxRecords) {
        var readable = new ReadablePartitions(access.view::image, SELF, "kafka", access.caller("alice"), GROUP);
        return new PendingShareFetch(
                leader, session, readable, new PendingShareFetch.Limits(maxRecords, 1 << 20, 500, false), port);
    }

    private CompletableFuture<PendingShareFetch.Result> start(PendingShareFetch fetch) {
        var result = fetch.start();
        port.pass(0);
        return result;
    }

    /** Each partition with its number of records or its error. */
    private static List<String> outcome(CompletableFuture<PendingShareFetch.Result> result) {
        assertThat(result).isCompleted();
        List<String> lines = new ArrayList<>();
        result.join().deliveries().forEach((partition, sent) -> lines.add(partition.index() + ": " + sent.records()));
        result.join().errors().forEach((partition, error) -> lines.add(partition.index() + ": " + error.error()));
        return lines;
    }

    private static NamedPartition partition(int index) {
        return new NamedPartition(KafkaIds.uuid(TOPIC), index);
    }

    private static ClusterImage image() {
        LaggingMetadata metadata = new LaggingMetadata(2, 1);
        List<BrokerId> here = List.of(SELF);
        metadata.elsewhere(new Command.CreateTopic(
                TOPIC,
                "t",
                false,
                Map.of("min.insync.replicas", "1"),
                List.of(here, here, here, List.of(new BrokerId(2)))));
        return metadata.image();
    }

    /** An event loop and a clock that the test moves. */
    private static final class ScriptedPort implements PendingShareFetch.Port {
        private record Timer(long dueMillis, Runnable task) {}

        private final Queue<Runnable> loop = new ArrayDeque<>();
        private final List<Timer> timers = new ArrayList<>();
        private int allowedBytes = Integer.MAX_VALUE;
        private long nowMillis;

        void pass(int millis) {
            long end = nowMillis + millis;
            runLoop();
            while (nowMillis < end) {
                nowMillis++;
                timers.removeIf(timer -> timer.dueMillis() <= nowMillis && loop.add(timer.task()));
                runLoop();
            }
        }

        private void runLoop() {
            while (!loop.isEmpty()) {
                loop.remove().run();
            }
        }

        @Override
        public void execute(Runnable task) {
            loop.add(task);
        }

        @Override
        public void offload(Runnable task) {
            loop.add(task);
        }

        @Override
        public Runnable schedule(Runnable task, long millis) {
            var timer = new Timer(nowMillis + millis, task);
            timers.add(timer);
            return () -> timers.remove(timer);
        }

        @Override
        public long nanos() {
            return nowMillis * 1_000_000;
        }

        @Override
        public int allowedBytes(int wanted) {
            return Math.min(wanted, allowedBytes);
        }

        @Override
        public void onDelivery(NamedPartition partition, Delivery delivery) {}
    }
}
