package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.grpc.Context;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.KeyConflictException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.keys.Expected;
import io.thalweg.client.api.keys.Keys;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.fake.FakeCluster;
import io.thalweg.client.fake.FakeKeyService;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The producer ids and sequences of conditional appends, and the calls of reads. Each append has two records. */
@Timeout(60)
final class KeyAppendRetryTest {
    private final FakeCluster cluster;
    private final FakeKeyService broker;
    private final ThalwegClient client;
    private final Keys<String, String> keys;

    KeyAppendRetryTest() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("accounts", 1);
        broker = cluster.broker(1).keys();
        client = cluster.client().connect();
        keys = client.keys("accounts", Serdes.string(), Serdes.string());
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    private void append(String... failures) {
        broker.failNext(failures);
        keys.append("a", Expected.absent(), List.of("1", "2"));
    }

    private ThalwegException failedAppend(String... failures) {
        return catchThrowableOfType(ThalwegException.class, () -> append(failures));
    }

    @Test
    void shouldRepeatTheSequenceUntilItIsStored() {
        append("KEY_INDEX_BUILDING", "CONNECTION_LOST", "TOPIC_NOT_FOUND");
        assertThat(failedAppend("KEY_CONFLICT")).isInstanceOf(KeyConflictException.class);
        append();

        assertThat(broker.attempts()).containsExactly("0/0", "0/0", "0/0", "0/0", "0/2", "0/2");
    }

    @Test
    void shouldDropAnIdWhoseAttemptMayStillBeStored() {
        ThalwegException conflict = failedAppend("CONNECTION_LOST", "KEY_CONFLICT");
        ThalwegException unknown = failedAppend("LEADERSHIP_LOST", "OUT_OF_ORDER_SEQUENCE");
        append();

        assertThat(conflict.outcomeUnknown()).as("a conflict without a fence").isTrue();
        assertThat(broker.soleAttempts()).containsExactly(true, false, true, false, true);
        assertThat(unknown.outcomeUnknown()).isTrue();
        assertThat(broker.attempts()).containsExactly("0/0", "0/0", "1/0", "1/0", "2/0");
    }

    @Test
    void shouldReportAConflictAfterAnAttemptInDoubtIfThatCannotBeStored() {
        assertThat(failedAppend("CONNECTION_LOST", "FENCED")).isInstanceOf(KeyConflictException.class);

        broker.failNext("CONNECTION_LOST", "KEY_CONFLICT");
        assertThat(catchThrowableOfType(ThalwegException.class, () -> keys.append("a", Expected.last(0), "1")))
                .isInstanceOf(KeyConflictException.class);
    }

    @Test
    void shouldReplaceAnExpiredIdOnlyIfNoAttemptIsInDoubt() {
        append();
        append("OUT_OF_ORDER_SEQUENCE");

        assertThat(failedAppend("CONNECTION_LOST", "OUT_OF_ORDER_SEQUENCE").outcomeUnknown())
                .isTrue();
        assertThat(broker.attempts()).containsExactly("0/0", "0/2", "1/0", "1/2", "1/2");
    }

    @Test
    void shouldNotShareOrReuseTheIdOfAnInterruptedCall() throws Exception {
        var waiting = new FutureTask<>(() -> failedAppend("SILENCE"));
        Thread thread = new Thread(waiting);
        thread.start();
        Awaitility.await().until(() -> broker.attempts().size() == 1);
        append();
        thread.interrupt();

        assertThat(waiting.get().reason()).isEqualTo(ErrorReason.INTERRUPTED);
        assertThat(waiting.get().outcomeUnknown()).isTrue();
        append();
        assertThat(broker.attempts()).containsExactly("0/0", "1/0", "1/2");
    }

    /** A broker of 0.6.0 answers one key. */
    @ParameterizedTest
    @CsvSource({"4, 1", "2, 3", "1, 4"})
    void shouldReadKeysInOneCallAndTheUnansweredOnesSingly(int answered, int calls) {
        broker.answerReads(answered);

        var found = keys.latestAll(List.of("c", "absent", "a", "b"));

        assertThat(found.keySet()).containsExactly("c", "a", "b");
        found.forEach((key, record) -> assertThat(record.value()).isEqualTo(key));
        assertThat(broker.reads()).startsWith(4).hasSize(calls);
    }

    @Test
    void shouldIgnoreTheGrpcContextOfTheCaller() {
        Context.CancellableContext cancelled = Context.current().withCancellation();
        cancelled.cancel(null);

        for (int i = 0; i < 6; i++) {
            cancelled.run(this::append);
        }

        assertThat(broker.soleAttempts()).hasSize(6).containsOnly(true);
    }

    @Test
    void shouldExplainAMissingMethodAndAClosedClient() {
        assertThat(catchThrowableOfType(ThalwegException.class, () -> keys.latest("a"))
                        .reason())
                .isEqualTo(ErrorReason.FEATURE_LEVEL_UNSUPPORTED);
        client.close();

        assertThat(failedAppend().reason()).isEqualTo(ErrorReason.CLOSED);
    }
}
