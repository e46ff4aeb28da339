package io.thalweg.broker.kafka.share;

import io.thalweg.codec.retry.Backoff;

/**
 * Decides how long a ShareFetch without records waits. A consumer has one request at a time at a broker, and in two
 * cases the full wait would hold it up. The wait then starts short, and doubles with each response without records.
 *
 * <ul>
 *   <li>The consumer has unacknowledged records. Their acknowledgements queue behind the fetch, and with order by key
 *       the fetch is waiting for exactly those.
 *   <li>The consumer is in record-limit mode, in which it asks one broker at a time. Another broker may have records.
 * </ul>
 */
final class FetchWait {

    static final int MAX_MILLIS = 60_000;
    static final int MAX_RECORD_LIMIT_MILLIS = 50;

    private FetchWait() {}

    /** @param asksOneBroker whether the consumer is in record-limit mode in a cluster of several brokers */
    static int millis(int requestedMillis, ShareSession session, boolean asksOneBroker) {
        int wait = Math.min(requestedMillis, asksOneBroker ? MAX_RECORD_LIMIT_MILLIS : MAX_MILLIS);
        return asksOneBroker || session.owesAcknowledgements()
                ? (int) new Backoff(2, wait).delay(session.emptyFetches())
                : wait;
    }
}
