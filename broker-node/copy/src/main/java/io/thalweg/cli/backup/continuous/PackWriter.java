package io.thalweg.cli.backup.continuous;

import io.thalweg.cli.backup.Pack;
import io.thalweg.cli.backup.Piece;
import io.thalweg.cli.backup.StoredCuts;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/**
 * Fills and stores packs. A pack whose PUT has failed is sent again before more is added, so each piece stays valid,
 * and the heap holds about one pack per thread. Thread-safe.
 */
final class PackWriter {
    private record FullPack(Pack pack, ByteBuffer content) {}

    private final StoredCuts cuts;
    private final int packBytes;
    private final LongSupplier wallMillis;
    private final LongSupplier random;
    private final NavigableMap<String, Pack> stored = new ConcurrentSkipListMap<>();
    private final Queue<FullPack> unsent = new ConcurrentLinkedQueue<>();

    // Guarded by this.
    private final List<byte[]> open = new ArrayList<>();
    private String openName = "";
    private int openBytes;
    private long addedBytes;
    private long sequence;

    PackWriter(StoredCuts cuts, int packBytes, LongSupplier wallMillis, LongSupplier random) {
        this.cuts = cuts;
        this.packBytes = packBytes;
        this.wallMillis = wallMillis;
        this.random = random;
    }

    /** Begins the packs of the cut after a committed one, which has these packs. */
    synchronized void continueAfter(long committedSequence, List<Pack> packs) {
        sequence = committedSequence + 1;
        stored.clear();
        packs.forEach(pack -> stored.put(pack.name(), pack));
    }

    Piece add(byte[] content, long from, long to) {
        send();
        return append(content, Piece.checksum(content, 0, content.length), from, to);
    }

    private synchronized Piece append(byte[] content, int crc, long from, long to) {
        if (openBytes + content.length > packBytes) {
            seal();
        }
        if (open.isEmpty()) {
            openName = newName();
        }
        var piece = new Piece(openName, openBytes, content.length, crc, from, to, false);
        open.add(content);
        openBytes += content.length;
        addedBytes += content.length;
        return piece;
    }

    /** A name for a pack or a run that the next cut is the first to reference. */
    synchronized String newName() {
        return String.format(Locale.ROOT, "%012d-%016x", sequence, random.getAsLong());
    }

    private synchronized void seal() {
        if (!open.isEmpty()) {
            ByteBuffer content = ByteBuffer.allocate(openBytes);
            open.forEach(content::put);
            unsent.add(new FullPack(new Pack(openName, openBytes, wallMillis.getAsLong()), content));
            open.clear();
            openBytes = 0;
        }
    }

    private void send() {
        for (FullPack full = unsent.poll(); full != null; full = unsent.poll()) {
            try {
                cuts.store().put(cuts.key(full.pack()), full.content().array());
            } catch (RuntimeException e) {
                unsent.add(full);
                throw e;
            }
            stored.put(full.pack().name(), full.pack());
        }
    }

    /** Stores all pieces. No call of {@link #add} may be running. */
    void flush() {
        send();
        seal();
        send();
    }

    /** Those of the named packs that are in the bucket, oldest first. */
    List<Pack> stored(Set<String> names) {
        return stored.values().stream()
                .filter(pack -> names.contains(pack.name()))
                .toList();
    }

    synchronized long addedBytes() {
        return addedBytes;
    }
}
