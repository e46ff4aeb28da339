package io.thalweg.broker.security.quota;

import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Finds the client with the most events in constant space, with the Space-Saving algorithm. A client that causes more
 * than one in {@value #MAX_COUNTERS} events is never evicted. Not thread-safe.
 *
 * <p>Events are counted by user and address, because Kafka's clients generate a new client id for each instance, such
 * as {@code producer-17}. A majority vote that ignores digits selects the client id to report.
 */
final class HeavyHitters {
    private static final int MAX_COUNTERS = 64;

    private record Source(String user, String address) {}

    private static final class Counter {
        private final long inherited;
        private ClientIdentity client;
        private int pattern;
        private long votes;
        private long count;

        Counter(ClientIdentity client, long inherited) {
            this.client = client;
            this.inherited = inherited;
        }

        void add(ClientIdentity next) {
            int nextPattern =
                    next.clientId().chars().filter(c -> !Character.isDigit(c)).reduce(0, (hash, c) -> 31 * hash + c);
            if (votes == 0) {
                client = next;
                pattern = nextPattern;
            }
            votes += pattern == nextPattern ? 1 : -1;
            count++;
        }

        long upperBound() {
            return inherited + count;
        }
    }

    private final Map<Source, Counter> counters = new LinkedHashMap<>();
    private long total;
    private long rejected;

    void add(ClientIdentity client, boolean wasRejected) {
        Source source = new Source(client.user(), client.address());
        Counter counter = counters.get(source);
        if (counter == null) {
            counter = new Counter(client, counters.size() < MAX_COUNTERS ? 0 : evictSmallest());
            counters.put(source, counter);
        }
        counter.add(client);
        total++;
        rejected += wasRejected ? 1 : 0;
    }

    private long evictSmallest() {
        Counter smallest = Collections.min(counters.values(), Comparator.comparingLong(Counter::upperBound));
        counters.values().remove(smallest);
        return smallest.upperBound();
    }

    /** Returns null if nothing was rejected and the total is below the event's threshold. */
    ClientActivity.@Nullable Finding finding(ClientEvent event) {
        if (rejected == 0 && total < event.threshold()) {
            return null;
        }
        Counter top = Collections.max(counters.values(), Comparator.comparingLong(counter -> counter.count));
        return new ClientActivity.Finding(event, top.client, top.count, total, rejected);
    }
}
