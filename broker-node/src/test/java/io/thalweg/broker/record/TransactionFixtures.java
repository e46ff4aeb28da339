package io.thalweg.broker.record;

import java.nio.charset.StandardCharsets;

/** Transactional batches, as producers send them. */
public final class TransactionFixtures {
    private TransactionFixtures() {}

    /** An unstamped batch of producer epoch 0. Each entry is {@code key=value}, or a key with an empty value. */
    public static RecordBatch batch(BatchSeed seed, long producerId, long number, long sequence, String... entries) {
        BatchBuilder builder = new BatchBuilder(seed).producer(producerId, 0, sequence);
        for (String entry : entries) {
            String[] parts = entry.split("=", 2);
            builder.add(utf8(parts[0]), utf8(parts.length > 1 ? parts[1] : ""), 1_000);
        }
        return transactional(builder.build(), number);
    }

    /** Makes a batch transactional, in place. */
    public static RecordBatch transactional(RecordBatch batch, long number) {
        TransactionalBatches.write(batch, batch.attributes() | BatchHeader.TRANSACTIONAL_BIT, number);
        return RecordBatch.wrap(batch.bytes());
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
