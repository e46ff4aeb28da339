package io.thalweg.client.internal.batching;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.codec.compression.Codec;
import java.io.IOException;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The implementation of a codec that works in this JVM. The usual library fails if its jar is excluded, or if it cannot
 * run its native code from the temporary directory; {@link JavaCodecs} then replaces it. Thread-safe.
 *
 * @param failure why the usual library cannot be used; null if it can
 * @param replaced whether {@link JavaCodecs} works in its place
 */
record CodecLibrary(Codec codec, @Nullable String failure, boolean replaced) {
    private static final Logger LOG = LoggerFactory.getLogger(CodecLibrary.class);
    private static final Map<Codec, CodecLibrary> PROBED = new ConcurrentHashMap<>();
    private static final String REMEDY = "keep the library on the class path, start Java with"
            + " --enable-native-access=ALL-UNNAMED, and set -Djava.io.tmpdir to a writable directory that is not"
            + " mounted noexec";

    /** Tries the libraries when the codec is first needed. */
    static CodecLibrary of(Codec codec) {
        CodecLibrary known = PROBED.get(codec);
        return known != null ? known : PROBED.computeIfAbsent(codec, CodecLibrary::probe);
    }

    private static CodecLibrary probe(Codec codec) {
        Throwable usual = failureOf(() -> {
            byte[] compressed = codec.compress(new byte[1]);
            return codec.decompress(compressed, 0, compressed.length, 1);
        });
        if (usual == null) {
            return new CodecLibrary(codec, null, false);
        }
        boolean replaced =
                (codec == Codec.SNAPPY || codec == Codec.ZSTD) && failureOf(() -> roundTripInJava(codec)) == null;
        String failure = "the " + codec + " library cannot be loaded (" + usual + ")";
        String effect = replaced
                ? "the client uses a slower implementation in Java"
                : "producers send uncompressed batches, and consumers cannot read all compressed ones";
        LOG.warn("{}, so {}; {}", failure, effect, REMEDY);
        return new CodecLibrary(codec, failure, replaced);
    }

    private static byte[] roundTripInJava(Codec codec) throws IOException {
        byte[] compressed = JavaCodecs.compress(codec, new byte[1], 0, 1);
        return JavaCodecs.decompress(codec, compressed, 0, compressed.length, 1);
    }

    private static @Nullable Throwable failureOf(Callable<byte[]> trial) {
        try {
            trial.call();
            return null;
        } catch (VirtualMachineError e) {
            throw e;
        } catch (Exception | Error e) {
            // SnappyError is not a LinkageError, and naming it here would require its jar.
            return e;
        }
    }

    /** Returns null if no implementation works. */
    byte @Nullable [] compress(byte[] data, int offset, int length) {
        if (failure == null) {
            return codec.compressRange(data, offset, length);
        }
        return replaced ? JavaCodecs.compress(codec, data, offset, length) : null;
    }

    /** @throws ThalwegException with {@code INVALID_CONFIG} if no implementation works */
    byte[] decompress(byte[] data, int offset, int length, int maxBytes) throws IOException {
        if (replaced) {
            return JavaCodecs.decompress(codec, data, offset, length, maxBytes);
        }
        requireUsual();
        return codec.decompress(data, offset, length, maxBytes);
    }

    /** Kafka's producers use framings and window sizes that only the usual libraries read. */
    byte[] decompressKafkaRecords(byte[] data, int offset, int length, int maxBytes) throws IOException {
        requireUsual();
        return codec.decompressKafkaRecords(data, offset, length, maxBytes);
    }

    private void requireUsual() {
        if (failure != null) {
            throw ThalwegException.of(
                    ErrorReason.INVALID_CONFIG, "a batch cannot be decompressed because " + failure + "; " + REMEDY);
        }
    }
}
