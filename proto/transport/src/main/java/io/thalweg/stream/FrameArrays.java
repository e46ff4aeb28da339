package io.thalweg.stream;

import io.grpc.CallOptions;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * A pool of the arrays into which a direct stream receives large messages. A new array must be cleared, and the garbage
 * collector copies it for as long as its message waits to be read. Free arrays are held weakly, so an idle stream keeps
 * none. Thread-safe.
 */
public final class FrameArrays {
    /** The pool of a call. Without one, each message gets a new array. */
    public static final CallOptions.Key<FrameArrays> OPTION = CallOptions.Key.create("thalweg-frame-arrays");

    static final int MIN_BYTES = 64 << 10;
    static final int MAX_FREE = 32;

    private static final int STEP_BYTES = 8 << 10;

    /** With its object header, an array stays below a multiple of the step, and so below half of a G1 region. */
    private static final int OBJECT_HEADER_BYTES = 32;

    /** The most recently used first, because it may still be in the CPU's cache. */
    private final Deque<WeakReference<byte[]>> free = new ArrayDeque<>();

    /** Returns an array with any content, of that length or up to a quarter more. */
    byte[] take(int bytes) {
        if (bytes < MIN_BYTES) {
            return new byte[bytes];
        }
        byte[] used = takeFree(bytes);
        int steps = (bytes + OBJECT_HEADER_BYTES + STEP_BYTES - 1) / STEP_BYTES;
        return used != null ? used : new byte[steps * STEP_BYTES - OBJECT_HEADER_BYTES];
    }

    private synchronized byte @Nullable [] takeFree(int bytes) {
        for (Iterator<WeakReference<byte[]>> all = free.iterator(); all.hasNext(); ) {
            byte[] array = all.next().get();
            if (array == null) {
                all.remove();
            } else if (array.length >= bytes && array.length <= bytes + bytes / 4) {
                all.remove();
                return array;
            }
        }
        return null;
    }

    /** Takes back the array of a message. Call it at most once, when nothing refers to the array's content. */
    public synchronized void recycle(byte[] array) {
        if (array.length >= MIN_BYTES) {
            free.addFirst(new WeakReference<>(array));
            if (free.size() > MAX_FREE) {
                free.removeLast();
            }
        }
    }
}
