package io.thalweg.broker.runtime.share;

import static io.thalweg.broker.runtime.share.LeaderRig.GROUP;
import static io.thalweg.broker.runtime.share.LeaderRig.HOUR;
import static io.thalweg.broker.runtime.share.LeaderRig.KEY;
import static io.thalweg.broker.runtime.share.LeaderRig.key;
import static io.thalweg.broker.runtime.share.LeaderRig.offsets;
import static io.thalweg.broker.runtime.share.LeaderRig.text;
import static io.thalweg.broker.runtime.share.LeaderRig.utf8;
import static io.thalweg.broker.share.ShareOutcome.ACCEPT;
import static io.thalweg.broker.share.ShareOutcome.REJECT;
import static io.thalweg.broker.share.ShareOutcome.UNLOCK;
import static io.thalweg.broker.share.ShareSettingCatalogue.COPY_RECORD;
import static io.thalweg.broker.share.ShareSettingCatalogue.DEAD_LETTER_TOPIC;
import static io.thalweg.broker.share.ShareSettingCatalogue.DELIVERY_LIMIT;
import static io.thalweg.broker.share.ShareSettingCatalogue.LOCK_DURATION_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.ORDER;
import static io.thalweg.broker.share.ShareSettingCatalogue.SCHEDULE;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordHeader;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareOutcome;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

final class ShareDeadLettersTest {
    private static Map<String, String> headers(PlainRecord record) {
        Map<String, String> headers = new HashMap<>();
        record.headers().forEach(header -> headers.put(header.name(), text(header.value())));
        return headers;
    }

    private static <T> CompletableFuture<T> failure(ShareError error) {
        return CompletableFuture.failedFuture(new ShareException(error, "The topic said " + error + "."));
    }

    @Test
    void shouldWriteAnIdleStateOnceSoThatTheCoordinatorStopsAskingForIt() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead");
        rig.produce("a");
        rig.ack(rig.receive(1), ShareOutcome.RELEASE);
        rig.failOver();
        assertThat(rig.coordinator.shard.unattended(id -> rig.log.leaderEpoch)).hasSize(1);

        rig.figures();

        assertThat(rig.coordinator.shard.unattended(id -> rig.log.leaderEpoch)).isEmpty();
    }

    @Test
    void shouldMakeDeadLettersOfABacklogThatRetentionIsAboutToRemoveWithoutAWorker() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead");
        rig.produce(30, 100, 10);
        rig.ack(rig.receive(1), ShareOutcome.RELEASE);
        rig.failOver();

        rig.await(rig.leaders.rescue(KEY, 2_950));
        rig.advance(1_000);

        assertThat(rig.await(rig.leaders.rescue(KEY, 2_950))).isEqualTo(2_950);
        assertThat(rig.deadLetters).hasSize(2_950);
        assertThat(headers(rig.deadLetters.getLast())).containsEntry("thalweg.dead.reason", "retention");
        assertThat(LeaderRig.offsets(rig.receive(1))).containsExactly(2_950L);
    }

    @Test
    void shouldMarkARecordAsSuspectOnlyIfItsWorkerReportedNoOutcome() {
        LeaderRig rig = new LeaderRig(DELIVERY_LIMIT, "2");
        rig.produce("a", "b");
        Acquired first = rig.receive(2);
        rig.ack(first, ShareOutcome.RELEASE, 1);
        rig.advance(2L * first.lockMillis());

        assertThat(LeaderRig.singles(first)).noneMatch(Acquired.Single::suspect);
        assertThat(LeaderRig.singles(rig.receive(2))).singleElement().returns(true, Acquired.Single::suspect);
        assertThat(LeaderRig.singles(rig.receive(2))).singleElement().returns(false, Acquired.Single::suspect);
    }

    @Test
    void shouldCopyARejectedRecordWithOurHeadersAndKafkas() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead");
        var original = List.of(
                new RecordHeader("trace", ByteBuffer.wrap(utf8("7"))),
                new RecordHeader("thalweg.redelivery", ByteBuffer.wrap(utf8("mails/mail"))));
        rig.append(new BatchBuilder(MemoryPartition.SEED)
                .add(new PlainRecord(ByteBuffer.wrap(utf8("k")), ByteBuffer.wrap(utf8("v")), original, 42))
                .build());
        rig.ack(rig.receive(1), UNLOCK);
        Acquired acquired = rig.receive(1);
        var claim = new LockClaim.Delivery(acquired.stateEpoch(), acquired.ownerEpoch(), 2);

        rig.await(rig.leaders.acknowledge(
                KEY, List.of(new Acknowledgement(0, 0, claim, REJECT, OptionalInt.empty(), "no such user"))));

        assertThat(rig.deadLetters).hasSize(1);
        PlainRecord letter = rig.deadLetters.get(0);
        assertThat(text(letter.key()) + text(letter.value())).isEqualTo("kv");
        assertThat(letter.createTimeMillis()).isEqualTo(rig.wallMillis);
        assertThat(letter.headers())
                .extracting(header -> header.name() + "=" + text(header.value()))
                .containsExactly(
                        "trace=7",
                        "thalweg.dead.topic=mails",
                        "thalweg.dead.partition=0",
                        "thalweg.dead.offset=0",
                        "thalweg.dead.timestamp=42",
                        "thalweg.dead.group=mail",
                        "thalweg.dead.reason=rejected",
                        "thalweg.dead.attempts=1",
                        "thalweg.dead.exception=",
                        "thalweg.dead.message=no such user",
                        "thalweg.dead.cause=",
                        "thalweg.dead.trace=",
                        "__dlq.errors.topic=mails",
                        "__dlq.errors.partition=0",
                        "__dlq.errors.offset=0",
                        "__dlq.errors.group=mail",
                        "__dlq.errors.delivery.count=2",
                        "__dlq.errors.message=no such user");
        assertThat(rig.figures()).returns(0L, ShareFigures::backlog).returns(1L, ShareFigures::deadLetters);
    }

    @Test
    void shouldWriteOnlyADigestUnlessRecordsAreCopied() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead", COPY_RECORD, "false");
        rig.produce("k");

        rig.ack(rig.receive(1), REJECT);

        PlainRecord letter = rig.deadLetters.get(0);
        assertThat(letter.key()).isNull();
        assertThat(letter.value()).isNull();
        assertThat(headers(letter))
                .containsEntry("thalweg.dead.digest", "ECiqY+5FJ/uqJXekhz5NC8AQZ44fLZ/nzpaK67mWYBo=")
                .containsEntry("__dlq.errors.message", "Offset rejected by client.")
                .doesNotContainKey("thalweg.dead.timestamp");
    }

    @Test
    void shouldWriteADeadLetterWhenTheLastLockEndsAndNoWorkerReturns() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead", DELIVERY_LIMIT, "1", LOCK_DURATION_MS, "600000");
        rig.produce("a");
        rig.receive(1);

        rig.advance(599_999);
        assertThat(rig.deadLetters).isEmpty();
        rig.advance(1);

        assertThat(headers(rig.deadLetters.get(0))).containsEntry("thalweg.dead.reason", "delivery_limit");
        assertThat(rig.snapshot().totals().deadLetters()).isEqualTo(1);
    }

    @Test
    void shouldRetryWithoutEndAndHoldUpOnlyTheKey() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead", ORDER, "key");
        rig.deadLetterTopic = records -> failure(ShareError.INVALID_SETTING);
        rig.produce("a", "a", "b");
        ListAppender<ILoggingEvent> log = new ListAppender<>();
        Logger logger = (Logger) LoggerFactory.getLogger(DeadLetterRelay.class);
        log.start();
        logger.addAppender(log);
        try {
            rig.ack(rig.receive(1), REJECT);
            rig.advance(5 * 60_000 - 1);
        } finally {
            logger.detachAppender(log);
        }
        assertThat(log.list).hasSizeBetween(4, 5);
        assertThat(log.list.get(0).getFormattedMessage())
                .contains("share group mail in partition mails-0", "topic dead", "The topic said INVALID_SETTING.");
        assertThat(offsets(rig.receive(3))).containsExactly(2L);
        assertThat(rig.snapshot().states()).singleElement().returns(1L, ShareSnapshot.State::dying);

        rig.deadLetterTopic = records -> CompletableFuture.completedFuture(null);
        rig.advance(10_000);

        assertThat(rig.deadLetters).hasSize(1);
        assertThat(offsets(rig.receive(3))).containsExactly(1L);
    }

    @Test
    void shouldWriteThePendingDeadLettersOfThePreviousLeaderWhenFiguresAreRead() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead");
        rig.deadLetterTopic = records -> new CompletableFuture<>();
        rig.produce("a");
        rig.ack(rig.receive(1), REJECT);
        rig.failOver();
        rig.deadLetterTopic = records -> CompletableFuture.completedFuture(null);

        rig.figures();

        assertThat(rig.deadLetters).extracting(letter -> text(letter.key())).containsExactly("a");
    }

    @Test
    void shouldWriteAReferenceOnlyForTheRecordThatIsTooLarge() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead");
        rig.deadLetterTopic = records -> records.stream().anyMatch(letter -> Piece.sizeOf(letter) > 10_000)
                ? failure(ShareError.LIMIT_REACHED)
                : CompletableFuture.completedFuture(null);
        rig.produce("a");
        rig.produce(1, 1, 20_000);
        rig.produce("c");

        rig.ack(rig.receive(3), REJECT);

        assertThat(rig.deadLetters)
                .extracting(letter -> text(letter.key()) + "=" + text(letter.value()))
                .containsExactly("a=0", "k1=", "c=2");
        assertThat(headers(rig.deadLetters.get(1))).containsKey("thalweg.dead.digest");
        assertThat(rig.figures().backlog()).isZero();
    }

    @Test
    void shouldKeepARecordWhoseReferenceIsRefusedTooAndTryTheCopyAgain() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead");
        rig.deadLetterTopic = records -> failure(ShareError.INVALID_REQUEST);
        rig.produce("a");
        rig.ack(rig.receive(1), REJECT);
        rig.advance(1_000);
        assertThat(rig.figures().backlog()).isEqualTo(1);

        rig.deadLetterTopic = records -> CompletableFuture.completedFuture(null);
        rig.advance(10_000);

        assertThat(rig.deadLetters).extracting(letter -> text(letter.value())).containsExactly("0");
    }

    @Test
    void shouldWriteDeadLettersForADamagedBatch() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead", ORDER, "key");
        rig.append(ShareReadingTest.damaged(2));
        rig.produce("a");

        assertThat(offsets(rig.receive(1))).containsExactly(2L);

        assertThat(rig.deadLetters)
                .extracting(letter -> headers(letter).get("thalweg.dead.reason"))
                .containsExactly("unreadable", "unreadable");
    }

    @Test
    void shouldWriteADeadLetterForARecordThatIsDueAfterItsRetentionButNotForFigures() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead", SCHEDULE, "timestamp");
        rig.receive(1);
        rig.produceAt(rig.wallMillis + 24 * HOUR);
        rig.produceAt(rig.wallMillis + 24 * HOUR + 1);
        rig.figures();
        assertThat(rig.deadLetters).isEmpty();

        assertThat(rig.receive(2).parts()).isEmpty();

        assertThat(rig.deadLetters).hasSize(1);
        assertThat(headers(rig.deadLetters.get(0)))
                .containsEntry("thalweg.dead.offset", "1")
                .containsEntry("thalweg.dead.reason", "retention");
    }

    @Test
    void shouldDeliverNothingFromTheGroupsOwnDeadLetterTopic() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "mails");
        var woken = new CompletableFuture<Boolean>();
        rig.leaders.awaitAvailable(KEY, 1, () -> woken.complete(true));
        assertThat(rig.await(woken)).isTrue();
        rig.produce("a");
        assertThat(rig.errorOf(rig.ask(KEY, 1))).isEqualTo(ShareError.INVALID_SETTING);

        rig.alter(DEAD_LETTER_TOPIC, "dead");
        rig.advance(StateWriter.CHECK_MILLIS);

        assertThat(offsets(rig.receive(1))).containsExactly(0L);
    }

    @Test
    void shouldFinishDyingRecordsThatHaveLeftTheLog() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead");
        rig.deadLetterTopic = records -> new CompletableFuture<>();
        rig.produce("expires");
        RecordBatch compacted = rig.produce("compacted");
        rig.produce("stays");
        rig.ack(rig.receive(3), REJECT);
        rig.failOver();
        rig.deadLetterTopic = records -> CompletableFuture.completedFuture(null);
        rig.log.remove(compacted);
        rig.diskHangs = true;
        rig.leaders.figures(KEY);
        rig.run();

        rig.log.logStart = 1;
        rig.diskHangs = false;
        rig.advance(RecordSource.RETRY_MILLIS);

        assertThat(rig.deadLetters).extracting(letter -> text(letter.key())).containsExactly("stays");
        assertThat(rig.figures()).returns(0L, ShareFigures::backlog).returns(1L, ShareFigures::expired);
    }

    @Test
    void shouldWriteNoDeadLetterForARecordThatWasAcceptedWhileItWasRead() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead");
        rig.deadLetterTopic = records -> new CompletableFuture<>();
        rig.produce("accepted", "rejected");
        Acquired first = rig.receive(1);
        rig.ack(first, REJECT);
        rig.failOver();
        rig.deadLetterTopic = records -> CompletableFuture.completedFuture(null);
        rig.diskHangs = true;
        rig.leaders.figures(KEY);
        rig.run();

        rig.ack(first, ACCEPT);
        rig.diskHangs = false;
        rig.ack(rig.receive(1), REJECT);

        assertThat(rig.deadLetters).extracting(letter -> text(letter.key())).containsExactly("rejected");
    }

    @Test
    void shouldLimitTheNumberAndSizeOfAppendsInProgress() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead");
        List<CompletableFuture<Void>> appends = new ArrayList<>();
        rig.deadLetterTopic = records -> {
            assertThat(records.size() * 100_000L).isLessThan(DeadLetterRelay.FULL_BYTES + 100_000L);
            appends.add(new CompletableFuture<>());
            return appends.get(appends.size() - 1);
        };
        rig.produce(1, 10, 100_000);
        for (int partition = 0; partition < 20; partition++) {
            ShareKey key = key(GROUP, partition);
            rig.await(rig.report(key, rig.await(rig.ask(key, 10)), REJECT));
        }
        assertThat(appends).hasSize(DeadLetterRelay.MAX_APPENDS);

        for (int done = 0; done < 40; done++) {
            appends.get(done).complete(null);
            rig.advance(100);
        }

        assertThat(rig.deadLetters).hasSize(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"expiry", "release", "session end"})
    void shouldNotCountADeliveryDuringWhichTheQuorumWasLost(String failure) {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead", DELIVERY_LIMIT, "1");
        rig.produce("a", "b");
        Acquired jobs = failure.equals("expiry") ? rig.receive(2) : rig.fetch("member", 2, false);
        rig.log.leased = false;
        rig.advance(4_000);
        rig.log.leased = true;

        if (failure.equals("release")) {
            var release = new Acknowledgement(
                    0, 1, new LockClaim.Member("member"), ShareOutcome.RELEASE, OptionalInt.empty(), "");
            rig.await(rig.leaders.acknowledge(KEY, List.of(release)));
        } else if (failure.equals("session end")) {
            rig.await(rig.leaders.releaseMember(KEY, "member", false));
        }
        rig.advance(2L * jobs.lockMillis());

        assertThat(rig.deadLetters).isEmpty();
        assertThat(LeaderRig.singles(rig.receive(2)))
                .extracting(Acquired.Single::attempt)
                .containsExactly(1, 1);
        rig.advance(2L * jobs.lockMillis());
        assertThat(rig.deadLetters).hasSize(2);
    }

    @Test
    void shouldCountTheReleaseOfANativeWorkerWithoutAQuorum() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead", DELIVERY_LIMIT, "1");
        rig.produce("a");
        Acquired job = rig.receive(1);
        rig.log.leased = false;

        rig.ack(job, ShareOutcome.RELEASE);

        assertThat(rig.deadLetters).hasSize(1);
    }

    @Test
    void shouldKeepTheIdOfADeadLetterAfterAFailoverButNotAfterAResetOrARecovery() {
        LeaderRig rig = new LeaderRig(DEAD_LETTER_TOPIC, "dead");
        rig.deadLetterTopic = records -> new CompletableFuture<>();
        rig.produce("a");
        rig.ack(rig.receive(1), REJECT);
        rig.failOver();
        rig.figures();

        rig.coordinator.shard.reset(GROUP, Map.of(KEY.partition(), 0L), 0);
        rig.failOver();
        rig.ack(rig.receive(1), REJECT);

        rig.log.truncate(0);
        rig.failOver();
        rig.figures();
        rig.produce("b");
        rig.ack(rig.receive(1), REJECT);

        assertThat(rig.sentLetterIds).map(rig.sentLetterIds::indexOf).containsExactly(0, 0, 2, 3);
    }
}
