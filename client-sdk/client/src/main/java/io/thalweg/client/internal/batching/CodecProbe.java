package io.thalweg.client.internal.batching;

import io.thalweg.codec.compression.Codec;
import java.util.Optional;

/** Finds out whether a consumer needs the broker to decompress Kafka records. */
public final class CodecProbe {
    /** Returns why the batch's Kafka records cannot be decompressed here; empty if they can, or if it has none. */
    public Optional<String> kafkaCodecFailure(FetchedBatch batch) {
        Codec codec = batch.kafkaCodec();
        return codec == null
                ? Optional.empty()
                : Optional.ofNullable(CodecLibrary.of(codec).failure());
    }
}
