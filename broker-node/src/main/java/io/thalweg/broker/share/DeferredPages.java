package io.thalweg.broker.share;

import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Remembers which {@link DeferredBlock}s have changed, and encodes them and their {@link KeyFilter}. */
final class DeferredPages {
    private final Map<Long, DeferredBlock> blocks;
    private final KeyFilter filter;
    private final Set<Long> changedBases = new TreeSet<>();

    DeferredPages(Map<Long, DeferredBlock> blocks, KeyFilter filter) {
        this.blocks = blocks;
        this.filter = filter;
    }

    void changed(DeferredBlock block) {
        if (!block.changed) {
            block.changed = true;
            changedBases.add(block.base);
        }
    }

    /** @param keys null unless the index has keys, and has all of them */
    boolean hasChanges(@Nullable KeyTails keys, long records) {
        return !changedBases.isEmpty() || filter.isDeleting() || (keys != null && filter.needsRefresh(records));
    }

    /** Passes on the pages that have changed since the last call. An empty array deletes a page. */
    void take(@Nullable KeyTails keys, long records, long readPosition, BiConsumer<Long, byte[]> pages) {
        if (!filter.takeDeletion(records, pages) && keys != null && filter.needsRefresh(records)) {
            if (!filter.isStored()) {
                // The stored heads are missing or outdated, and become valid with the filter.
                blocks.values().forEach(this::changed);
            }
            filter.refresh(keys, readPosition, pages);
        }
        for (long base : changedBases) {
            DeferredBlock block = blocks.get(base);
            if (block != null) {
                block.changed = false;
            }
            pages.accept(DeferredBlock.pageOf(base), block == null ? new byte[0] : block.encode(filter.isStored()));
        }
        changedBases.clear();
    }
}
