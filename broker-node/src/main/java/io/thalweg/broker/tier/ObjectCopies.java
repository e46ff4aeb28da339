package io.thalweg.broker.tier;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.LongFunction;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Copies objects between stores in parallel. An upload needs its digest in advance, so an object is held in memory, and
 * the part that exceeds the budget is downloaded twice. Thread-safe.
 */
public final class ObjectCopies {

    public static final int THREADS = 4;

    /** With its header, an array fills whole regions of the heap. */
    private static final int CHUNK_BYTES = (2 << 20) - 64;

    private final Executor executor;
    private final LongFunction<CompletableFuture<Void>> turns;
    private final Semaphore largeObjects;
    private final long heldBytes;

    /** @param turns completes when the upload rate allows that many bytes */
    public ObjectCopies(Executor executor, long memoryBytes, LongFunction<CompletableFuture<Void>> turns) {
        int parallel = (int) Math.max(1, memoryBytes / SegmentSizes.DEFAULT.segmentBytes());
        this.executor = executor;
        this.turns = turns;
        this.largeObjects = new Semaphore(parallel);
        this.heldBytes = memoryBytes / parallel;
    }

    /** Skips the objects that were deleted meanwhile. Blocks, and throws {@link TierFailure}. */
    public void copy(TierStore from, TierStore to, List<String> keys, ObjLongConsumer<String> copied)
            throws InterruptedException {
        Queue<String> left = new ConcurrentLinkedQueue<>(keys);
        Runnable work = () -> {
            try {
                for (String key = left.poll(); key != null; key = left.poll()) {
                    copied.accept(key, copy(from, to, key));
                }
            } catch (InterruptedException | ExecutionException e) {
                throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "the broker is shutting down", e);
            } finally {
                left.clear();
            }
        };
        try {
            CompletableFuture.allOf(Stream.generate(() -> CompletableFuture.runAsync(work, executor))
                            .limit(THREADS)
                            .toArray(CompletableFuture<?>[]::new))
                    .get();
        } catch (ExecutionException e) {
            throw e.getCause() instanceof TierFailure failure ? failure : new IllegalStateException(e.getCause());
        }
    }

    private long copy(TierStore from, TierStore to, String key) throws InterruptedException, ExecutionException {
        try {
            byte[] first = from.get(key, 0, CHUNK_BYTES);
            int permits = first.length < CHUNK_BYTES ? 0 : 1;
            largeObjects.acquire(permits);
            try {
                var body = new Download(from, key, first, heldBytes);
                turns.apply(body.length()).get();
                to.put(key, body);
                return body.length();
            } finally {
                largeObjects.release(permits);
            }
        } catch (TierFailure e) {
            if (e.kind() != TierFailure.Kind.MISSING) {
                throw e;
            }
            return 0;
        }
    }

    private static final class Download implements TierStore.Body {
        private final TierStore store;
        private final String key;
        private final long length;
        private final List<byte[]> held = new ArrayList<>();
        private final byte[] md5;

        Download(TierStore store, String key, byte[] first, long heldBytes) {
            this.store = store;
            this.key = key;
            MessageDigest digest = SegmentCodec.newMd5();
            held.add(first);
            long position = 0;
            byte[] chunk;
            do {
                chunk = chunk(position);
                digest.update(chunk);
                if (position > 0 && position < heldBytes) {
                    held.add(chunk);
                }
                position += chunk.length;
            } while (chunk.length == CHUNK_BYTES);
            this.length = position;
            this.md5 = digest.digest();
        }

        private byte[] chunk(long position) {
            int index = (int) (position / CHUNK_BYTES);
            return index < held.size() ? held.get(index) : store.get(key, position, CHUNK_BYTES);
        }

        @Override
        public long length() {
            return length;
        }

        @Override
        public byte[] md5() {
            return md5.clone();
        }

        @Override
        public Iterator<ByteBuffer> chunks() {
            return LongStream.iterate(0, at -> at < length, at -> at + CHUNK_BYTES)
                    .mapToObj(at -> ByteBuffer.wrap(chunk(at)))
                    .iterator();
        }
    }
}
