package io.thalweg.broker.runtime.share;

import io.thalweg.broker.record.PlainRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Appends dead letters on whichever broker leads their partition. Thread-safe, and never blocks. */
public interface DeadLetterWriter {
    /** @param id at least 0 and below 2^62. It is the same whichever owner writes the dead letter, and however often */
    record Letter(long id, PlainRecord record) {}

    /**
     * Completes when all in-sync replicas have the records, and fails after at most 30 seconds. A failed call may have
     * stored some of them. Fails unless the topic exists and has {@code errors.deadletterqueue.group.enable=true}.
     * Skips a letter whose id the topic has stored.
     */
    CompletableFuture<Void> append(String topic, List<Letter> letters);
}
