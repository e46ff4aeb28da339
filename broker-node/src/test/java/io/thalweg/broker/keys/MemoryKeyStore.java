package io.thalweg.broker.keys;

import io.thalweg.broker.log.KeyStore;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A key store in memory that can crash, fail and stall, and that counts its use. */
public final class MemoryKeyStore implements KeyStore {
    private record Row(long generation, long hash) {}

    /** A null state drops the generation. */
    private record Change(long generation, @Nullable ByteBuffer state, LongBuffer rows) {}

    private final List<Change> changes = new ArrayList<>();
    private final Map<Long, byte[]> states = new HashMap<>();
    private final Map<Row, TreeSet<Long>> rows = new HashMap<>();
    private int durableChanges;
    private long lastGeneration;
    private int finds;
    private volatile Runnable beforeWrite = () -> {};

    /** Runs before each write, which it may delay or fail. */
    public void beforeWrite(Runnable action) {
        beforeWrite = action;
    }

    /** Keeps this share of the changes after the last checkpoint. */
    public synchronized void crash(double kept) {
        int count = durableChanges + (int) ((changes.size() - durableChanges) * kept);
        changes.subList(count, changes.size()).clear();
        durableChanges = count;
        states.clear();
        rows.clear();
        changes.forEach(this::apply);
        lastGeneration = changes.stream().mapToLong(Change::generation).max().orElse(0);
    }

    public synchronized int finds() {
        return finds;
    }

    public synchronized int maxRowsPerWrite() {
        return changes.stream()
                .mapToInt(change -> change.rows().limit() / 2)
                .max()
                .orElse(0);
    }

    public synchronized long rowCount() {
        return rows.values().stream().mapToLong(Set::size).sum();
    }

    private synchronized void add(Change change) {
        changes.add(change);
        apply(change);
    }

    private void apply(Change change) {
        if (change.state() == null) {
            states.remove(change.generation());
            rows.keySet().removeIf(row -> row.generation() == change.generation());
        } else {
            states.put(change.generation(), change.state().array());
        }
        for (int at = 0; at < change.rows().limit(); at += 2) {
            rows.computeIfAbsent(new Row(change.generation(), change.rows().get(at)), row -> new TreeSet<>())
                    .add(change.rows().get(at + 1));
        }
    }

    @Override
    public synchronized Map<Long, byte[]> generations() {
        return new HashMap<>(states);
    }

    @Override
    public synchronized long newGeneration() {
        return ++lastGeneration;
    }

    @Override
    public void write(long generation, byte[] state, long[] added) {
        beforeWrite.run();
        add(new Change(generation, ByteBuffer.wrap(state), LongBuffer.wrap(added)));
    }

    @Override
    public synchronized long find(long generation, long hash, long fromOffset, boolean descending) {
        finds++;
        TreeSet<Long> offsets = rows.getOrDefault(new Row(generation, hash), new TreeSet<>());
        return Objects.requireNonNullElse(descending ? offsets.floor(fromOffset) : offsets.ceiling(fromOffset), -1L);
    }

    @Override
    public void drop(long generation) {
        add(new Change(generation, null, LongBuffer.allocate(0)));
    }

    @Override
    public synchronized void checkpoint(boolean erase) {
        durableChanges = changes.size();
    }

    @Override
    public void close() {}
}
