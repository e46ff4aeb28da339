package io.thalweg.client.internal.runtime.listen;

import io.thalweg.client.api.producer.ProducerRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** How far one record has come. Belongs to whoever has its task. */
final class Delivery {
    /** Calls of the handler so far. */
    int attempts;
    /** What must be acknowledged before the record is finished. While there is some, the handler is not called. */
    List<Send<?, ?>> unsent = List.of();
    /** Output records that are acknowledged; they precede {@link #unsent}. */
    int acknowledged;
    /** Set when the record is given up; it is then the only unsent record. */
    @Nullable
    ProducerRecord<byte[], byte[]> letter;
    /** The later records of the batch that this record begins. */
    List<Delivery> followers = List.of();
    /** The record was part of a batch that failed, and is handled by itself. */
    boolean alone;
}
