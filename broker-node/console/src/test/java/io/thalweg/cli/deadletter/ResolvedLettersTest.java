package io.thalweg.cli.deadletter;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.client.api.Headers;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.RecordOrigin;
import io.thalweg.client.api.listener.DeadLetter;
import java.io.IOException;
import org.junit.jupiter.api.Test;

final class ResolvedLettersTest {
    private static final Headers LETTER = DeadLetter.write(
                    "dead", at(0, Headers.empty()), "billing", DeadLetter.HANDLER, 1, new IOException())
            .headers();

    private final ResolvedLetters resolved = new ResolvedLetters(CommittedOffset.of(0));

    private static ConsumerRecord<byte[], byte[]> at(long offset, Headers headers) {
        return new ConsumerRecord<>(
                new RecordOrigin(new TopicPartition("dead", 0), 1, 0), offset, 0, null, null, headers);
    }

    @Test
    void shouldMovePastRecordsThatAreNoDeadLetters() {
        resolved.pass(at(1, Headers.empty()), false);
        resolved.pass(at(2, LETTER), true);
        resolved.pass(at(3, LETTER), false);

        assertThat(resolved.commit()).isEqualTo(CommittedOffset.of(3));
    }

    @Test
    void shouldNoticeMoreGapsThanACommitHolds() {
        resolveEveryOther(0, 2_800);
        assertThat(resolved.fits()).isTrue();

        resolveEveryOther(2_800, 3_200);
        assertThat(resolved.fits()).isFalse();
    }

    private void resolveEveryOther(int from, int to) {
        for (int offset = from; offset < to; offset++) {
            resolved.pass(at(offset, LETTER), offset % 2 == 1);
        }
    }
}
