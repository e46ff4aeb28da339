package io.thalweg.cli.deadletter;

import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.listener.FinishedOffsets;
import org.jspecify.annotations.Nullable;

/** Which letters of a partition were sent back or discarded, while it is read from {@link #firstWaiting} on. */
final class ResolvedLetters {
    private final FinishedOffsets above;
    private long firstWaiting;
    private long read;
    private @Nullable ConsumerRecord<?, ?> highest;

    ResolvedLetters(CommittedOffset commit) {
        above = FinishedOffsets.of(commit);
        firstWaiting = commit.offset();
        read = commit.offset();
    }

    long firstWaiting() {
        return firstWaiting;
    }

    boolean contains(ConsumerRecord<?, ?> record) {
        return record.offset() < firstWaiting || above.contains(record.offset(), record.leaderEpoch());
    }

    /** Notes the next record, and whether it is resolved now. One that is no dead letter must not leave a gap. */
    void pass(ConsumerRecord<byte[], byte[]> record, boolean resolve) {
        if (resolve || contains(record) || DeadLetter.read(record).isEmpty()) {
            above.add(read, record.offset() + 1, record.leaderEpoch());
            highest = record;
            if (firstWaiting == read) {
                firstWaiting = record.offset() + 1;
            }
        }
        read = record.offset() + 1;
    }

    CommittedOffset commit() {
        return above.commitAt(firstWaiting, -1);
    }

    /** Whether a commit has room for all that was passed. */
    boolean fits() {
        return highest == null || new ResolvedLetters(commit()).contains(highest);
    }
}
