package io.thalweg.cli.backup;

/**
 * Consecutively numbered {@link Blocks blocks} of one log. It has the same size for any number of blocks.
 *
 * @param name begins with the sequence of the first cut that may reference the run
 * @param first the edge before the first block
 * @param end the edge after the last block
 * @param from the first offset that the run provides. Its blocks may begin earlier
 * @param to the offset after the last one. Its blocks may end later
 */
public record BlockRun(String name, Edge first, Edge end, long from, long to) {

    /**
     * The place between two blocks.
     *
     * @param number that of the following block
     * @param offset the first offset of the following block
     * @param position the size of the batches in all preceding blocks
     */
    public record Edge(int number, long offset, long position) {}

    /**
     * The blocks of a run that cuts still need.
     *
     * @param end {@link #OPEN} if the run's writer may add blocks
     */
    public record Extent(String name, int first, int end) {
        public static final int OPEN = Integer.MAX_VALUE;

        public boolean contains(long number) {
            return first <= number && number < end;
        }
    }

    /** The same blocks, limited to a range of offsets that overlaps this run. */
    public BlockRun within(long start, long stop) {
        return new BlockRun(name, first, end, Math.max(from, start), Math.min(to, stop));
    }

    /** Without the blocks beyond one of its edges, if the run's offsets begin or end there. */
    public BlockRun trimmedTo(Edge edge) {
        return new BlockRun(name, edge.offset() == from ? edge : first, edge.offset() == to ? edge : end, from, to);
    }

    /** The size of the batches in its blocks. */
    public long bytes() {
        return end.position() - first.position();
    }
}
