package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.record.LogId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Collects batches in the order of their logs, and visits them in the order of their files. A few megabytes are loaded
 * at a time, in large reads, so this works with little page cache. For one thread.
 */
final class FileOrder {
    /** Callers visit at this number of batches, which take about 10 MB of heap. */
    private static final int MAX_BATCHES = 1 << 16;

    private static final int STEP_GROUPS = 1_024;
    private static final long STEP_COST = 8 << 20;
    private static final long TINY_STEP_BYTES = 1 << 20;
    private static final int MAX_GROUP_BYTES = 256 << 10;

    private final BatchLoader loader;
    private final List<Group> groups = new ArrayList<>();
    private int batches;

    /**
     * Batches that adjoin in a file.
     *
     * @param bytesBefore of the batches that were added before them, since the last visit
     */
    record Group(LogId log, List<IndexEntry> batches, int bytes, long bytesBefore) {
        IndexEntry first() {
            return batches.get(0);
        }
    }

    FileOrder(BatchLoader loader) {
        this.loader = loader;
    }

    void add(LogId log, List<IndexEntry> entries) {
        for (int from = 0, to; from < entries.size(); from = to) {
            int length = entries.get(from).length();
            for (to = from + 1;
                    to < entries.size()
                            && length < MAX_GROUP_BYTES
                            && entries.get(to).adjoins(entries.get(to - 1));
                    to++) {
                length += entries.get(to).length();
            }
            groups.add(new Group(log, List.copyOf(entries.subList(from, to)), length, bytes()));
        }
        batches += entries.size();
    }

    long bytes() {
        Group last = groups.isEmpty() ? null : groups.get(groups.size() - 1);
        return last == null ? 0 : last.bytesBefore() + last.bytes();
    }

    boolean isFull() {
        return batches >= MAX_BATCHES;
    }

    /** Visits each group while it is cached, and forgets them all. */
    void visit(Pass pass, BiConsumer<Group, ReadWindow> visitor) {
        groups.sort(Comparator.comparingLong(group -> group.first().position()));
        int from = 0;
        try (ReadWindow window = new ReadWindow()) {
            while (from < groups.size()) {
                List<Group> step = groups.subList(from, Math.min(groups.size(), from + STEP_GROUPS));
                int loaded = load(step);
                step.subList(0, loaded).forEach(group -> visitor.accept(group, window));
                from += loaded;
                pass.step();
            }
        }
        groups.clear();
        batches = 0;
    }

    /** Returns how many of the groups are cached now. Locating a tiny batch costs nearly as much as reading it. */
    private int load(List<Group> step) {
        List<IndexEntry> spans = step.stream()
                .map(group -> group.first().spanning(group.bytes()))
                .toList();
        boolean tiny = step.size() == STEP_GROUPS
                && step.stream().mapToLong(Group::bytes).sum() <= TINY_STEP_BYTES;
        return tiny && loader.isCached(spans) ? step.size() : loader.await(spans, STEP_COST);
    }
}
