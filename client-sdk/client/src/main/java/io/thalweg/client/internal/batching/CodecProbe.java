package io.thalweg.client.internal.batching;

import io.thalweg.codec.compression.Codec;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.Optional;

/**
 * Finds out which codecs work in this JVM, by trying each when it is first needed. A codec fails if its jar is excluded
 * or its native library cannot be loaded. Not thread-safe.
 */
public final class CodecProbe {
    private final Map<Codec, Optional<String>> failures = new EnumMap<>(Codec.class);

    /** Returns why the batch's Kafka records cannot be decompressed here; empty if they can, or if it has none. */
    public Optional<String> kafkaCodecFailure(FetchedBatch batch) {
        Codec codec = batch.kafkaCodec();
        return codec == null ? Optional.empty() : failures.computeIfAbsent(codec, CodecProbe::probe);
    }

    private static Optional<String> probe(Codec codec) {
        try {
            byte[] compressed = codec.compress(new byte[1]);
            codec.decompress(compressed, 0, compressed.length, 1);
            return Optional.empty();
        } catch (VirtualMachineError e) {
            throw e;
        } catch (IOException | RuntimeException | Error e) {
            // SnappyError is not a LinkageError, and naming it here would require its jar.
            return Optional.of("the " + codec + " library cannot be loaded (" + e + ")");
        }
    }
}
