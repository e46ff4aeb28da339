package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.HOUR;
import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.runtime.share.LeaderRig.offsets;
import static io.thalweg.broker.runtime.share.LeaderRig.singles;
import static io.thalweg.broker.runtime.share.LeaderRig.text;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareOutcome.REJECT;
import static io.thalweg.broker.share.ShareOutcome.RELEASE;
import static io.thalweg.broker.share.ShareSettingCatalogue.DEAD_LETTER_TOPIC;
import static io.thalweg.broker.share.ShareSettingCatalogue.DELIVERY_LIMIT;
import static io.thalweg.broker.share.ShareSettingCatalogue.LOCK_DURATION_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.ORDER;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.share.AckResult;
import io.thalweg.broker.share.ShareError;
import io.thalweg.harness.Slow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The whole leader: under random faults on virtual time, and with its real threads. */
final class ShareLeadersTest {
    private static final int KEYS = 7;
    private static final int RECORDS = 400;

    @Slow
    @ParameterizedTest
    @ValueSource(strings = {"none", "key"})
    void shouldFinishEveryRecordUnderRandomFaults(String order) {
        for (int seed = 0; seed < 25; seed++) {
            try {
                new Run(seed, order).finish();
            } catch (AssertionError e) {
                throw new AssertionError("seed " + seed, e);
            }
        }
    }

    /** Workers, a producer and faults, with a cache so small that records are read again and again. */
    private static final class Run {
        private final Random random;
        private final boolean ordered;
        private final LeaderRig rig;
        private final List<Acquired> held = new ArrayList<>();
        private final Set<Long> reported = new HashSet<>();
        private final Set<Long> confirmed = new HashSet<>();
        private final List<String> violations = new ArrayList<>();

        Run(int seed, String order) {
            random = new Random(seed);
            ordered = order.equals("key");
            rig = new LeaderRig(
                    new LeaderLimits(4_000, 1 << 20, 10, 1_000),
                    ORDER,
                    order,
                    LOCK_DURATION_MS,
                    "2000",
                    DEAD_LETTER_TOPIC,
                    "dead",
                    DELIVERY_LIMIT,
                    "0");
        }

        void finish() {
            for (int step = 0; step < 1_500; step++) {
                act(random.nextInt(100));
                rig.run();
            }
            heal();
            for (int step = 0; step < 5_000 && rig.figures().backlog() > 0; step++) {
                receive();
                rig.advance(100);
                while (!held.isEmpty()) {
                    acknowledge();
                }
            }
            assertThat(violations).isEmpty();
            assertThat(rig.figures().backlog()).isZero();
            assertThat(reported).hasSize((int) rig.log.logEnd);
        }

        private void act(int dice) {
            if (dice < 10 && rig.log.logEnd < RECORDS) {
                rig.produce(LongStream.range(rig.log.logEnd, rig.log.logEnd + 1 + random.nextInt(8))
                        .mapToObj(offset -> "k" + offset % KEYS)
                        .toArray(String[]::new));
            } else if (dice < 35) {
                receive();
            } else if (dice < 65 && !held.isEmpty()) {
                acknowledge();
            } else if (dice < 80) {
                rig.advance(random.nextInt(300));
            } else if (dice < 90) {
                heal();
            } else {
                injectFault(dice - 90);
            }
        }

        private void injectFault(int kind) {
            switch (kind) {
                case 0 -> rig.failOver();
                case 1 -> rig.log.leaderEpoch++;
                case 2 -> rig.log.leased = false;
                case 3 -> rig.diskHangs = true;
                case 4 -> rig.coordinator.failure = ShareError.DISK_FULL;
                case 5, 6 -> {
                    rig.coordinator.failure = ShareError.COORDINATOR_UNAVAILABLE;
                    rig.coordinator.losesResponses = kind == 5;
                }
                default -> rig.coordinator.holding = true;
            }
        }

        private void heal() {
            rig.log.leased = true;
            rig.diskHangs = false;
            rig.coordinator.failure = null;
            rig.coordinator.holding = false;
            rig.coordinator.release();
            rig.advance(500);
        }

        private void receive() {
            rig.ask(KEY, 1 + random.nextInt(5)).thenAccept(acquired -> {
                for (Acquired.Single record : singles(acquired)) {
                    long offset = record.offset();
                    if (confirmed.contains(offset)
                            || !text(record.record().value()).equals(Long.toString(offset))
                            || (ordered && offset >= KEYS && !reported.contains(offset - KEYS))) {
                        violations.add("delivered " + offset);
                    }
                }
                held.add(acquired);
            });
        }

        private void acknowledge() {
            Acquired acquired = held.remove(random.nextInt(held.size()));
            List<Long> offsets = offsets(acquired);
            int dice = random.nextInt(10);
            if (dice < 2) {
                rig.report(KEY, acquired, RELEASE);
                return;
            }
            reported.addAll(offsets);
            rig.report(KEY, acquired, dice == 2 ? REJECT : ACCEPT).thenAccept(results -> {
                for (int i = 0; i < results.size(); i++) {
                    if (results.get(i) == AckResult.APPLIED) {
                        confirmed.add(offsets.get(i));
                    }
                }
            });
        }
    }

    @Test
    void shouldServeWaitingWorkersWithItsOwnThreadsAndEndThem() throws Exception {
        LeaderRig rig = new LeaderRig();
        ShareLeaderPorts fakes = rig.ports();
        LoopClock clock = new LoopClock(System::currentTimeMillis, System::nanoTime);
        Queue<Throwable> failures = new ConcurrentLinkedQueue<>();
        Queue<Long> accepted = new ConcurrentLinkedQueue<>();
        CompletableFuture<Boolean> finished = new CompletableFuture<>();
        rig.leaders = ShareLeaders.start(
                new ShareLeaderPorts(fakes.partitions(), fakes.states(), fakes.deadLetters(), fakes.image(), clock),
                failures::add);
        try {
            for (int worker = 0; worker < 50; worker++) {
                work(rig, accepted, finished);
            }
            rig.produce(500, 4, 10);

            finished.get(60, TimeUnit.SECONDS);
        } finally {
            rig.leaders.close();
        }

        assertThat(accepted).hasSize(2_000).doesNotHaveDuplicates();
        assertThat(failures).isEmpty();
        assertThat(rig.log.watchers).isEmpty();
        assertThat(rig.errorOf(rig.ask(KEY, 1))).isEqualTo(ShareError.NOT_LEADER);
    }

    private static void work(LeaderRig rig, Queue<Long> accepted, CompletableFuture<Boolean> finished) {
        rig.leaders.awaitAvailable(
                KEY,
                1,
                () -> rig.ask(KEY, 1)
                        .thenCompose(acquired ->
                                rig.report(KEY, acquired, ACCEPT).thenRun(() -> accepted.addAll(offsets(acquired))))
                        .thenRun(() -> {
                            if (accepted.size() == 2_000) {
                                finished.complete(true);
                            }
                            work(rig, accepted, finished);
                        }));
    }

    @Test
    void shouldRefuseARequestForNoRecordsOrAnOverlongLock() {
        LeaderRig rig = new LeaderRig();
        var overlong = new AcquireRequest(KEY, null, 1, 1, 13 * (int) HOUR, false);

        assertThat(rig.errorOf(rig.ask(KEY, 0))).isEqualTo(ShareError.INVALID_REQUEST);
        assertThat(rig.errorOf(rig.leaders.acquire(overlong))).isEqualTo(ShareError.INVALID_REQUEST);
    }
}
