package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.LoadConsumer;
import io.thalweg.benchmark.driver.TopicSpec;
import java.nio.ByteBuffer;
import java.time.Duration;

/** Shows whether the expected values have arrived, in any order. Only {@link #add} is thread-safe. */
final class Tally {
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_EMPTY_POLLS = 300;

    /** Random characters of each of the {@link Payloads} start here. The script for Node.js has the same digest. */
    private static final int DIGEST_POSITION = 8;

    private long records;
    private long sum;

    /** Returns the tally of the first values. */
    static Tally of(Payloads payloads, long count) {
        Tally tally = new Tally();
        for (long record = 0; record < count; record++) {
            tally.add(payloads.value(record));
        }
        return tally;
    }

    synchronized void add(byte[] value) {
        records++;
        sum += (long) ByteBuffer.wrap(value).getInt(DIGEST_POSITION) + value.length;
    }

    void requireSame(Tally found) {
        requireSame(found.records, found.sum);
    }

    void requireSame(long foundRecords, long foundSum) {
        if (foundRecords != records || foundSum != sum) {
            throw new IllegalStateException(foundRecords + " records arrived instead of " + records
                    + (foundRecords == records ? ", but with other values" : ""));
        }
    }

    /** Fails unless the topic has exactly these values. */
    void requireIn(Driver driver, TopicSpec topic) {
        Tally found = new Tally();
        try (LoadConsumer consumer = driver.consumer(topic.name(), topic.allPartitions())) {
            consumer.toBegin();
            int emptyPolls = 0;
            while (emptyPolls < (found.records < records ? MAX_EMPTY_POLLS : 1)) {
                emptyPolls = consumer.poll(POLL, found::add) == 0 ? emptyPolls + 1 : 0;
            }
        }
        requireSame(found);
    }
}
