package io.thalweg.broker.producer;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** An idempotent producer that a partition remembers, with its last committed batch. */
public record ActiveProducer(long id, SequencedBatch last) {

    /** A listing of one partition stops once it has more producers than this. */
    public static final int MAX_LISTED = 100_000;

    /** Whether it stands for the copied batches, and not for a client. */
    public boolean isCopier() {
        return id == ProducerTable.COPIER;
    }

    /** Returns the producers of some rows of a {@link ProducerTable}. */
    public static List<ActiveProducer> of(ProducerRows page) {
        return page.rows().stream()
                .map(row -> ProducerRow.decode(ByteBuffer.wrap(row)))
                .flatMap(row ->
                        Stream.ofNullable(row.getValue().last()).map(last -> new ActiveProducer(row.getKey(), last)))
                .toList();
    }
}
