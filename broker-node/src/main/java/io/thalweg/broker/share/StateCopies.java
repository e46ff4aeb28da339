package io.thalweg.broker.share;

import io.thalweg.broker.share.UnfinishedRange.State;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link SavedState} to a copy of its partition. Pages are decoded one at a time, so the memory needed is
 * that of the stored form. An instance builds one result, from records in offset order.
 *
 * <p>Locked records become available, because their workers stay behind. So do records that wait to become dead
 * letters, because a broker must not write to a dead-letter topic that is still being copied.
 */
public final class StateCopies {
    private static final ShareSettings SETTINGS = ShareSettingCatalogue.parse(Map.of());
    private static final ShareTime NO_TIME = new ShareTime(0, 0);

    /** The offsets from {@code start} to below {@code end} are higher by {@code shift} in the copy. */
    public record Run(long start, long end, long shift) {}

    /** @param ahead whether the present state had finished a record that the imported one had not */
    public record Merged(SavedState state, boolean ahead) {}

    private interface Slices {
        void accept(long start, long end);
    }

    private final long readPosition;
    private final Map<Long, byte[]> pages = new TreeMap<>();
    private final List<UnfinishedRange> pendingRanges = new ArrayList<>();
    private @Nullable DeferredBlock pendingBlock;
    private long startOffset;
    private long unfinished;

    private StateCopies(long readPosition) {
        this.readPosition = readPosition;
        this.startOffset = readPosition;
    }

    /**
     * Returns the state with the offsets of the copy.
     *
     * @param runs in order; offsets outside them have no record in the copy
     * @param readPosition in the copy; records from there on count as unread
     * @throws ShareException if the state or the runs are malformed
     */
    public static SavedState relocate(SavedState state, List<Run> runs, long readPosition) {
        NavigableMap<Long, Run> byEnd = index(runs);
        var out = new StateCopies(readPosition);
        for (long page : new TreeSet<>(state.pages().keySet())) {
            if (DeferredBlock.isPage(page)) {
                DeferredBlock block = block(state, page);
                BitSet ranges = rangeBits(state, block.base);
                SharePages.require(!ranges.intersects(block.bits), "a record is listed twice");
                slices(block.bits, block.base, (start, end) -> move(byEnd, start, end, out.like(block)));
            } else if (page < SavedState.HOLD_PAGE) {
                ranges(state, page).forEach(range -> move(byEnd, range.first, range.last + 1, out.like(range)));
            }
        }
        if (state.pages().containsKey(ResetFilter.PAGE)) {
            ResetFilter filter = ResetFilter.of(only(state, ResetFilter.PAGE));
            long end = runs.stream()
                    .filter(run -> run.start() < filter.endOffset())
                    .mapToLong(run -> Math.min(run.end(), filter.endOffset()) + run.shift())
                    .max()
                    .orElse(0);
            out.pages.putAll(new ResetFilter(end, filter.timeMillis()).pages());
        }
        return out.finish(List.of(state));
    }

    /** Returns the state without its {@link KeyFilter}, in the form that exports and imports use. */
    public static SavedState portable(SavedState state) {
        Map<Long, byte[]> pages = new TreeMap<>(state.pages());
        pages.keySet().removeIf(KeyFilter::isPage);
        pages.replaceAll((page, content) ->
                DeferredBlock.isPage(page) ? block(state, page).encode(false) : content);
        return new SavedState(state.epoch(), state.readPosition(), state.startOffset(), state.unfinished(), pages);
    }

    /** Returns the state of a group without order that has finished these records, counted from its start offset. */
    public static SavedState withFinished(long startOffset, BitSet finished, long nowMillis) {
        var out = new StateCopies(startOffset + finished.length());
        var open = new BitSet();
        open.set(0, finished.length());
        open.andNot(finished);
        slices(open, startOffset, out.like(new UnfinishedRange(0, 0, nowMillis)));
        return out.finish(List.of());
    }

    /** Returns the state in which a record is finished if it is finished in either. */
    public static Merged merge(SavedState present, SavedState imported) {
        boolean presentLeads = present.readPosition() > imported.readPosition();
        SavedState leading = presentLeads ? present : imported;
        SavedState other = presentLeads ? imported : present;
        var out = new StateCopies(leading.readPosition());
        long base = -1;
        var open = new BitSet();
        for (long page : new TreeSet<>(leading.pages().keySet()).headSet(SavedState.HOLD_PAGE)) {
            if (DeferredBlock.isPage(page)) {
                DeferredBlock block = block(leading, page);
                block.bits.and(openBits(other, block.base));
                slices(block.bits, block.base, out.like(block));
                continue;
            }
            if (base != DeferredBlock.baseOf(SharePages.firstOffsetOf(page))) {
                base = DeferredBlock.baseOf(SharePages.firstOffsetOf(page));
                open = openBits(other, base);
            }
            out.addOpen(ranges(leading, page), ranges(other, page), open, base);
        }
        out.pages.putAll(only(present, ResetFilter.PAGE).pages());
        out.pages.putAll(only(imported, ResetFilter.PAGE).pages());
        SavedState merged = out.finish(List.of(present, imported));
        return new Merged(
                merged, merged.readPosition() - merged.unfinished() > imported.readPosition() - imported.unfinished());
    }

    /** Adds the open records of one page. Each gets the entry that has counted more deliveries. */
    private void addOpen(List<UnfinishedRange> ranges, List<UnfinishedRange> others, BitSet open, long base) {
        for (UnfinishedRange range : ranges) {
            long next = range.first;
            for (UnfinishedRange other : others) {
                if (other.deliveries > range.deliveries && other.first <= range.last && other.last >= next) {
                    long start = Math.max(next, other.first);
                    slices(open.get((int) (next - base), (int) (start - base)), next, like(range));
                    next = Math.min(range.last, other.last) + 1;
                    like(other).accept(start, next);
                }
            }
            slices(open.get((int) (next - base), (int) (range.last + 1 - base)), next, like(range));
        }
    }

    private static NavigableMap<Long, Run> index(List<Run> runs) {
        NavigableMap<Long, Run> byEnd = new TreeMap<>();
        var last = new Run(0, 0, 0);
        for (Run run : runs) {
            if (run.start() < last.end()
                    || run.end() <= run.start()
                    || run.shift() < 0
                    || run.end() + run.shift() < 0
                    || run.start() + run.shift() < last.end() + last.shift()) {
                throw new ShareException(ShareError.INVALID_REQUEST, "The runs must ascend and must not overlap.");
            }
            byEnd.put(run.end(), run);
            last = run;
        }
        return byEnd;
    }

    private static void move(NavigableMap<Long, Run> byEnd, long start, long end, Slices moved) {
        for (Run run : byEnd.tailMap(start, false).values()) {
            if (run.start() >= end) {
                break;
            }
            moved.accept(Math.max(start, run.start()) + run.shift(), Math.min(end, run.end()) + run.shift());
        }
    }

    private static void slices(BitSet bits, long base, Slices slices) {
        for (int start = bits.nextSetBit(0); start >= 0; start = bits.nextSetBit(bits.nextClearBit(start))) {
            slices.accept(base + start, base + bits.nextClearBit(start));
        }
    }

    /** The unfinished and the unread offsets of one block. */
    static BitSet openBits(SavedState state, long base) {
        BitSet open = rangeBits(state, base);
        open.or(block(state, DeferredBlock.pageOf(base)).bits);
        open.set(
                (int) Math.max(0, Math.min(DeferredBlock.OFFSETS, state.readPosition() - base)), DeferredBlock.OFFSETS);
        return open;
    }

    private static BitSet rangeBits(SavedState state, long base) {
        var bits = new BitSet();
        for (long page = SharePages.pageOf(base); page <= SharePages.pageOf(base + DeferredBlock.OFFSETS - 1); page++) {
            ranges(state, page).forEach(range -> bits.set((int) (range.first - base), (int) (range.last + 1 - base)));
        }
        return bits;
    }

    static List<UnfinishedRange> ranges(SavedState state, long page) {
        if (!state.pages().containsKey(page)) {
            return List.of();
        }
        var ranges = new UnfinishedRanges();
        SharePages.restore(only(state, page), ranges, NO_TIME);
        return ranges.overlapping(0, Long.MAX_VALUE);
    }

    private static DeferredBlock block(SavedState state, long page) {
        DeferredBlock block = emptyBlock(DeferredBlock.baseOfPage(page));
        byte[] content = state.pages().get(page);
        if (content != null) {
            block.decode(content, state.readPosition());
        }
        return block;
    }

    static DeferredBlock emptyBlock(long base) {
        return new DeferredBlock(base, new IndexSpace(new IndexSpace.HeapSegments()), true);
    }

    private static ShareState only(SavedState state, long page) {
        byte[] content = state.pages().get(page);
        return new ShareState(
                0,
                0,
                OptionalLong.of(state.readPosition()),
                content == null ? Map.of() : Map.of(page, content),
                SETTINGS);
    }

    private Slices like(UnfinishedRange model) {
        return within(SharePages.firstOffsetOf(1), (start, end) -> {
            if (!pendingRanges.isEmpty() && SharePages.pageOf(pendingRanges.get(0).first) != SharePages.pageOf(start)) {
                flushRanges();
            }
            var range = new UnfinishedRange(start, end - 1, model.dueMillis);
            range.state =
                    model.state == State.SCHEDULED || model.state == State.BACKING_OFF ? model.state : State.WAITING;
            if (model.state == State.DYING && model.reason == DyingRecord.Reason.DUE_AFTER_RETENTION) {
                range.state = State.SCHEDULED;
            }
            range.keyHash = model.keyHash;
            range.deliveries = model.deliveries;
            range.failures = model.failures;
            range.abandoned = model.abandoned;
            range.durationMillis = model.durationMillis;
            range.backoffEndMillis = model.backoffEndMillis;
            pendingRanges.add(range);
        });
    }

    private Slices like(DeferredBlock model) {
        return within(DeferredBlock.OFFSETS, (start, end) -> {
            DeferredBlock block = pendingBlock;
            if (block == null || block.base != DeferredBlock.baseOf(start)) {
                flushBlock();
                block = emptyBlock(DeferredBlock.baseOf(start));
                pendingBlock = block;
            }
            block.bits.set((int) (start - block.base), (int) (end - block.base));
            block.keyed |= model.keyed;
            // With keys, the bound omits records that wait for an earlier one, which may be gone from the result.
            block.earliestMillis = model.keyed ? 0 : Math.min(block.earliestMillis, model.earliestMillis);
            block.latestMillis = Math.max(block.latestMillis, model.latestMillis);
            block.longestDelayMillis = Math.max(block.longestDelayMillis, model.longestDelayMillis);
            block.longestOfAllMillis = Math.max(block.longestOfAllMillis, model.longestOfAllMillis);
        });
    }

    /** Counts the records below the read position, and passes them on in slices that do not cross a page. */
    private Slices within(long pageOffsets, Slices slices) {
        return (start, end) -> {
            long limit = Math.min(end, readPosition);
            long next = start;
            while (next < limit) {
                long count = Math.min(limit - next, pageOffsets - next % pageOffsets);
                slices.accept(next, next + count);
                startOffset = Math.min(startOffset, next);
                unfinished += count;
                next += count;
            }
        };
    }

    private void flushRanges() {
        if (!pendingRanges.isEmpty()) {
            long page = SharePages.pageOf(pendingRanges.get(0).first);
            var ranges = new UnfinishedRanges();
            pendingRanges.forEach(ranges::add);
            pages.put(page, SharePages.encode(page, ranges));
            pendingRanges.clear();
        }
    }

    private void flushBlock() {
        if (pendingBlock != null) {
            pages.put(DeferredBlock.pageOf(pendingBlock.base), pendingBlock.encode(false));
        }
    }

    private SavedState finish(List<SavedState> sources) {
        flushRanges();
        flushBlock();
        var totals = new ShareTotals();
        for (SavedState source : sources) {
            if (source.pages().containsKey(SharePages.TOTALS_PAGE)) {
                ShareTotals own =
                        SharePages.restore(only(source, SharePages.TOTALS_PAGE), new UnfinishedRanges(), NO_TIME);
                totals.deadLetters = Math.max(totals.deadLetters, own.deadLetters);
                totals.dropped = Math.max(totals.dropped, own.dropped);
                totals.expired = Math.max(totals.expired, own.expired);
                pages.put(SharePages.TOTALS_PAGE, SharePages.encode(totals));
            }
        }
        return new SavedState(0, readPosition, startOffset, unfinished, pages);
    }
}
