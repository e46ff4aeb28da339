package io.thalweg.broker.producer;

import java.util.concurrent.TimeUnit;

/**
 * Removes idle and {@linkplain FinishedProducers finished} producers from one table, a bounded page at a time. A pass
 * learns the oldest remaining append time, so the table is not read again until a row can have expired.
 */
final class ProducerSweep {
    /** A table of this size expires in one step. */
    private static final int FIRST_PAGE_ROWS = 64;

    private static final int MAX_PAGE_ROWS = 4_096;
    /** The pause between passes over a larger table, in which some row expires all the time. */
    private static final long PAUSE_MILLIS = TimeUnit.HOURS.toMillis(1);

    private final CommittedProducers rows;
    /** A lower bound of the rows' append times; during a pass, of the rows visited or changed so far. */
    private long oldestMillis = Long.MIN_VALUE;

    private long cutoffMillis;
    private long cursor = ProducerRows.NO_MORE;
    private boolean large;
    private long newRows;
    private long finishedCursor = ProducerRows.FIRST;
    private int producersUntilSweep = FinishedProducers.interval(0);

    ProducerSweep(CommittedProducers rows) {
        this.rows = rows;
    }

    /** A row has changed. A running pass never removes it, even if the leader's clock is behind. */
    void changed(long appendTimeMillis, boolean isNew) {
        oldestMillis = Math.min(oldestMillis, appendTimeMillis);
        cutoffMillis = Math.min(cutoffMillis, appendTimeMillis);
        newRows += isNew ? 1 : 0;
    }

    /** As {@link ProducerTable#hasOlderThan}. */
    boolean isDue(long beforeMillis) {
        if (isRunning() || beforeMillis <= oldestMillis || (large && beforeMillis - PAUSE_MILLIS < cutoffMillis)) {
            return false;
        }
        CommittedProducers.Page page = expirable(ProducerRows.FIRST, FIRST_PAGE_ROWS);
        if (page.last()) {
            oldestMillis = page.rows().values().stream()
                    .mapToLong(ProducerState::lastAppendMillis)
                    .min()
                    .orElse(Long.MAX_VALUE);
        }
        return oldestMillis < beforeMillis;
    }

    /** Starts a pass, or gives the running pass a new cutoff. */
    void start(long beforeMillis) {
        cutoffMillis = beforeMillis;
        if (!isRunning()) {
            cursor = ProducerRows.FIRST;
            oldestMillis = Long.MAX_VALUE;
            expirePage(FIRST_PAGE_ROWS);
            large = isRunning();
        }
    }

    /** Continues a pass with the partition's share of a page, plus enough rows to outpace the table's growth. */
    void step(ProducerCache.Account account) {
        if (isRunning()) {
            expirePage((int) Math.min(MAX_PAGE_ROWS, 4 + account.shareOf(MAX_PAGE_ROWS) + 4 * newRows));
        }
    }

    private boolean isRunning() {
        return cursor != ProducerRows.NO_MORE;
    }

    private CommittedProducers.Page expirable(long from, int maxRows) {
        CommittedProducers.Page page = rows.page(from, maxRows);
        page.rows().remove(ProducerTable.COPIER);
        return page;
    }

    private void expirePage(int maxRows) {
        CommittedProducers.Page page = expirable(cursor, maxRows);
        page.rows().forEach((producerId, state) -> {
            if (state.lastAppendMillis() < cutoffMillis) {
                rows.put(producerId, null);
            } else {
                oldestMillis = Math.min(oldestMillis, state.lastAppendMillis());
            }
        });
        cursor = page.next();
        newRows = 0;
    }

    /** A producer has ended its first transaction in this partition. */
    void firstTransactionEnded(long nowMillis) {
        if (--producersUntilSweep <= 0) {
            CommittedProducers.Page page = rows.page(finishedCursor, MAX_PAGE_ROWS);
            FinishedProducers.surplus(page.rows(), nowMillis).forEach(producerId -> rows.put(producerId, null));
            finishedCursor = page.last() ? ProducerRows.FIRST : page.next();
            producersUntilSweep = FinishedProducers.interval(page.rows().size());
        }
    }
}
