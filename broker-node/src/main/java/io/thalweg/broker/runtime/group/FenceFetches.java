package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.FenceQuestion.Client;
import io.thalweg.broker.group.FenceQuestion.Fetches;
import io.thalweg.metadata.model.PartitionId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Where Kafka's clients read in the topics that have splits. Their groups do not tell the coordinator where they begin,
 * or how far they are before their first commit. Clients with the same id and host count as one, which can only hide
 * that one of them began at the end. Thread-safe.
 */
public final class FenceFetches {
    private static final int MAX_ENTRIES = 20_000;

    /** After this long without a request, the next one may be from another process. */
    private static final long IDLE_MILLIS = 10_000;

    /** A coordinator notices an owner up to a tick late. */
    private static final long SLACK_MILLIS = 2_000;

    private static final long NONE = Long.MAX_VALUE;

    private record Key(PartitionId partition, Client client) {}

    private static final class Run {
        private long sinceMillis;
        private long lastMillis;
        private long toldEnd = NONE;
        private long lowest = NONE;
        private long latest = NONE;
    }

    private final Map<Key, Run> runs = new LinkedHashMap<>(16, 0.75f, true);
    private final LongSupplier clockMillis;

    public FenceFetches(LongSupplier clockMillis) {
        this.clockMillis = clockMillis;
    }

    /** The client has asked for the latest offset. */
    public synchronized void onEndListed(PartitionId partition, Client client, long end) {
        Run run = runOf(new Key(partition, client));
        run.toldEnd = Math.min(run.toldEnd, end);
    }

    public synchronized void onFetch(PartitionId partition, Client client, long offset) {
        Run run = runOf(new Key(partition, client));
        run.lowest = Math.min(run.lowest, offset);
        run.latest = offset;
    }

    public synchronized Fetches of(PartitionId partition, Client client, long fence, long ownedMillis) {
        Run run = runs.get(new Key(partition, client));
        if (run == null || run.latest == NONE) {
            return Fetches.UNKNOWN;
        }
        if (run.lowest < fence) {
            return run.latest < fence ? Fetches.BELOW_FENCE : Fetches.PASSED_FENCE;
        }
        boolean fresh = clockMillis.getAsLong() - run.sinceMillis <= ownedMillis + SLACK_MILLIS;
        return fresh && run.lowest >= run.toldEnd ? Fetches.BEGAN_AT_END : Fetches.UNKNOWN;
    }

    private Run runOf(Key key) {
        long now = clockMillis.getAsLong();
        Run run = runs.get(key);
        if (run == null || now - run.lastMillis > IDLE_MILLIS) {
            run = new Run();
            run.sinceMillis = now;
            runs.put(key, run);
            if (runs.size() > MAX_ENTRIES) {
                runs.remove(runs.keySet().iterator().next());
            }
        }
        run.lastMillis = now;
        return run;
    }
}
