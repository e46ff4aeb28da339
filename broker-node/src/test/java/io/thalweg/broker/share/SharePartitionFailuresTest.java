package io.thalweg.broker.share;

import static io.thalweg.broker.share.DrivenPartition.DEAD_LETTERS;
import static io.thalweg.broker.share.DrivenPartition.LOCK_MILLIS;
import static io.thalweg.broker.share.DrivenPartition.ORDERED;
import static io.thalweg.broker.share.DrivenPartition.SCHEDULED;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareOutcome.REJECT;
import static io.thalweg.broker.share.ShareOutcome.RELEASE;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.share.DrivenPartition.Job;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Back-off, schedule, dead letters and retention. */
final class SharePartitionFailuresTest {
    private static final long YEAR_MILLIS = 365L * 24 * 60 * 60 * 1_000;

    @Test
    void shouldDoubleTheBackOffUpToItsMaximum() {
        var queue = new DrivenPartition("retry.backoff.max.ms=500");
        queue.addPlain(1);
        List<Long> delays = new ArrayList<>();

        for (int attempt = 0; attempt < 70; attempt++) {
            queue.ack(queue.receiveOne(), RELEASE);
            long delay = queue.partition.millisUntilNextEvent(queue.now());
            delays.add(delay);
            queue.pass(delay - 1);
            assertThat(queue.offsets()).isEmpty();
            queue.pass(1);
        }

        assertThat(delays).startsWith(100L, 200L, 400L);
        assertThat(delays.subList(3, 70)).containsOnly(500L);
    }

    @Test
    void shouldContinueABackOffAfterAFailoverAndLimitItUnderAWrongClock() {
        var queue = new DrivenPartition();
        queue.addPlain(1);
        queue.ack(queue.receiveOne(), RELEASE, 10_000);
        queue.store();
        queue.pass(4_000);

        queue.failOver();
        assertThat(queue.partition.millisUntilNextEvent(queue.now())).isEqualTo(6_000);
        queue.wallMillis -= YEAR_MILLIS;
        queue.failOver();
        assertThat(queue.partition.millisUntilNextEvent(queue.now())).isEqualTo(10_000);
    }

    @Test
    void shouldFinishARecordAtTheLimitOnlyWhenItsDeadLetterIsWritten() {
        var queue = new DrivenPartition(ORDERED, DEAD_LETTERS, "share.delivery.count.limit=1");
        queue.addKeys(1, 1);
        queue.ack(
                new Acknowledgement(0, 0, queue.receiveOne().claim(), RELEASE, OptionalInt.empty(), "x".repeat(5_000)));

        assertThat(queue.partition.takeDying(10, queue.now()))
                .as("before the write")
                .isEmpty();
        assertThat(queue.dying())
                .containsExactly(new DyingRecord(0, 1, 1, DyingRecord.Reason.DELIVERY_LIMIT, "x".repeat(1_000), 0));
        assertThat(queue.dying()).as("while it is being written").isEmpty();
        queue.failOver();
        List<DyingRecord> again = queue.dying();
        assertThat(queue.offsets()).isEmpty();
        queue.partition.deadLettersWritten(again);
        assertThat(queue.offsets()).containsExactly(1L);
        queue.failOver();
        assertThat(queue.figures().deadLetters()).isEqualTo(1);
    }

    @Test
    void shouldRetryAFailingDeadLetterAloneInTheEnd() {
        var queue = new DrivenPartition(DEAD_LETTERS);
        queue.addPlain(100);
        queue.ack(0, 99, queue.receive(100).get(0).claim(), REJECT);

        for (int round = 0; round < 100; round++) {
            List<DyingRecord> letters = queue.dying();
            if (letters.stream().anyMatch(letter -> letter.offset() == 7)) {
                queue.partition.deadLettersFailed(letters, queue.now());
            } else {
                queue.partition.deadLettersWritten(letters);
            }
            queue.pass(1_000);
        }

        assertThat(queue.figures().deadLetters()).isEqualTo(99);
        assertThat(queue.partition.startOffset()).isEqualTo(7);
    }

    @Test
    void shouldRetryARecordThatAMemberRejectsIfTheQueueHasNeitherATopicNorALimit() {
        var queue = new DrivenPartition("share.delivery.count.limit=auto");
        queue.addPlain(1);
        queue.receive("a", 1);

        assertThat(queue.ack(0, 0, new LockClaim.Member("a"), REJECT)).isEqualTo(AckResult.APPLIED);
        queue.pass(1_000);

        assertThat(queue.figures().dropped()).isZero();
        assertThat(queue.receiveOne().offset()).isZero();
    }

    @Test
    void shouldDropWithoutADeadLetterTopicOnlyWithALimit() {
        var queue = new DrivenPartition("share.delivery.count.limit=1");
        queue.addPlain(2);
        Job job = queue.receiveOne();
        queue.receive("a", 1);

        assertThat(queue.ack(job, REJECT)).isEqualTo(AckResult.NO_DEAD_LETTER_TOPIC);
        assertThat(queue.ack(1, 1, new LockClaim.Member("a"), REJECT)).isEqualTo(AckResult.APPLIED);
        assertThat(queue.ack(job, RELEASE)).isEqualTo(AckResult.APPLIED);
        assertThat(queue.figures()).isEqualTo(new ShareFigures(2, 0, 0, 0, 0, 0, 2, 0, false));
    }

    @Test
    void shouldDeliverDyingRecordsAgainWhenTheDeadLetterTopicIsUnset() {
        var queue = new DrivenPartition(DEAD_LETTERS);
        queue.addPlain(1);
        queue.ack(queue.receiveOne(), REJECT);

        queue.alter("errors.deadletterqueue.topic.name=");

        assertThat(queue.figures().dropped()).isZero();
        assertThat(queue.receiveOne().offset()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 5})
    void shouldNotLetARecordThatKillsItsWorkerTakeOthersWithIt(int limit) {
        var queue = new DrivenPartition(DEAD_LETTERS, "retry.backoff.ms=0", "share.delivery.count.limit=" + limit);
        queue.addPlain(20);

        for (int round = 0; round < 40; round++) {
            List<Job> jobs = queue.receive(20);
            if (jobs.stream().anyMatch(job -> job.offset() == 11)) {
                queue.pass(LOCK_MILLIS);
                queue.store();
                queue.failOver();
            } else {
                jobs.forEach(job -> queue.ack(job, ACCEPT));
            }
        }

        assertThat(queue.dying()).extracting(DyingRecord::offset).containsExactly(11L);
        assertThat(queue.partition.unfinished()).isEqualTo(1);
    }

    @Test
    void shouldDeliverAScheduledRecordByTheWallClockAndHoldUpItsKey() {
        var queue = new DrivenPartition(ORDERED, SCHEDULED);
        queue.addDueIn(1, 60_000);
        queue.addKeys(1, 2);
        queue.ack(queue.receiveOne(), ACCEPT);
        queue.store();
        queue.failOver();

        queue.monotonicMillis += YEAR_MILLIS;
        queue.pass(59_999);
        assertThat(queue.offsets()).isEmpty();
        assertThat(queue.figures().scheduled())
                .as("with the record behind its key")
                .isEqualTo(2);
        queue.pass(1);
        assertThat(queue.offsets()).containsExactly(0L);
    }

    @Test
    void shouldGiveUpARecordThatIsDueAfterItsRetentionOnlyToADeadLetterTopic() {
        var with = new DrivenPartition(SCHEDULED, DEAD_LETTERS);
        var without = new DrivenPartition(SCHEDULED);

        for (DrivenPartition queue : List.of(with, without)) {
            queue.addDueIn(0, YEAR_MILLIS);
            queue.store();
            queue.failOver();
            queue.partition.schedule().setRetentionMillis(10);
            queue.promote(1);
        }

        assertThat(with.dying())
                .extracting(DyingRecord::reason)
                .containsExactly(DyingRecord.Reason.DUE_AFTER_RETENTION);
        assertThat(without.figures()).isEqualTo(new ShareFigures(0, 1, 0, 1, 0, 0, 0, 0, false));
    }

    @Test
    void shouldReportTheAgeOfTheRecordThatHasBeenDueLongest() {
        var queue = new DrivenPartition(SCHEDULED);
        queue.addDueIn(0, 50_000);
        queue.addDueIn(0, 20_000);

        assertThat(queue.figures().oldestDueAgeMillis()).isZero();
        queue.pass(60_000);
        assertThat(queue.figures().oldestDueAgeMillis()).isEqualTo(40_000);
        assertThat(queue.partition
                        .figures(5, OptionalLong.of(queue.wallMillis - 55_000), queue.now())
                        .oldestDueAgeMillis())
                .isEqualTo(55_000);
    }

    @Test
    void shouldCountUnfinishedAndUnreadRecordsThatATrimRemoves() {
        var queue = new DrivenPartition();
        queue.addPlain(10);

        queue.partition.removeBelow(4);
        assertThat(queue.partition.startOffset()).isEqualTo(4);
        queue.partition.removeBelow(25);
        queue.store();
        queue.failOver();

        assertThat(queue.figures()).isEqualTo(new ShareFigures(25, 0, 0, 0, 0, 0, 0, 25, false));
    }

    @Test
    void shouldReadOffsetsAgainThatAForcedRecoveryHasFreed() {
        var queue = new DrivenPartition();
        queue.addPlain(1_000);
        queue.store();

        queue.partition.rewindTo(300);
        queue.store();
        queue.failOver();

        assertThat(queue.partition.readPosition()).isEqualTo(300);
        assertThat(queue.offsets()).hasSize(300);
    }
}
