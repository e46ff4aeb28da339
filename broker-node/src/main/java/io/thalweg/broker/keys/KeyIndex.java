package io.thalweg.broker.keys;

import io.thalweg.broker.log.KeyStore;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The key index of one replica. One {@link Generation} serves lookups and follows the log. When it has too many rows of
 * deleted records, the next one is built beside it. For one thread at a time.
 *
 * <p>Steps may throw what the stores throw. After a {@code KeyStoreFailure}, the object must be discarded.
 */
public final class KeyIndex {
    /** The result of a step. */
    public enum Progress {
        /** Nothing is left to do until the log changes. */
        CURRENT,
        /** More work is ready. */
        ADVANCED,
        /** More work must wait for a moment. */
        BLOCKED
    }

    /**
     * What the indexes of a broker share.
     *
     * @param maxAgeMillis a generation with rows of deleted records is replaced at this age
     * @param indexed receives the number of rows that a step has added
     */
    public record Environment(
            KeyStore store, HotKeys hotKeys, BuildLimit limit, long maxAgeMillis, LongConsumer indexed) {}

    private final Environment environment;
    private final KeyScheme scheme;
    private @Nullable Generation serving;
    private @Nullable Generation next;
    private boolean slowLookups;

    /** @param stored the states of the partition's generations, by id */
    public KeyIndex(Environment environment, KeyScheme scheme, NavigableMap<Long, byte[]> stored) {
        this.environment = environment;
        this.scheme = scheme;
        for (var state : stored.entrySet()) {
            var generation = new Generation(
                    environment.store(), environment.hotKeys(), scheme, state.getKey(), state.getValue());
            if (serving == null) {
                serving = generation;
            } else if (next == null) {
                next = generation;
            } else {
                generation.drop();
            }
        }
    }

    /** The states of a store's generations, by partition uid and id. Those that cannot be read have the uid -1. */
    public static Map<Integer, NavigableMap<Long, byte[]>> storedIn(KeyStore store) {
        Map<Integer, NavigableMap<Long, byte[]>> byOwner = new HashMap<>();
        store.generations()
                .forEach((id, state) -> byOwner.computeIfAbsent(Generation.ownerOf(state), uid -> new TreeMap<>())
                        .put(id, state));
        return byOwner;
    }

    /** Takes one step of the work that lookups wait for. */
    public Progress catchUp(KeyedLog log, long nowMillis) {
        Generation current = serving == null ? begin(log, nowMillis) : serving;
        serving = current;
        Generation.Step step = advance(current, log);
        if (step == Generation.Step.INVALID) {
            promoteNext();
        }
        return progress(step);
    }

    /** Takes one step of the work on the next generation, if one is due. Call it after {@link #catchUp}. */
    public Progress renew(KeyedLog log, long nowMillis) {
        Generation current = serving;
        if (current == null) {
            return Progress.ADVANCED;
        }
        Generation building = next;
        if (building == null) {
            boolean caughtUp = log.highWatermark() - current.end() <= Generation.MAX_UNLIMITED_LAG;
            if (!(caughtUp && current.isWorthReplacing(log, slowLookups))
                    && !current.needsErasure(log, nowMillis, environment.maxAgeMillis())) {
                return Progress.CURRENT;
            }
            building = begin(log, nowMillis);
            next = building;
        }
        Generation.Step step = advance(building, log);
        if (step == Generation.Step.INVALID) {
            building.drop();
            next = null;
        } else if (building.end() >= Math.min(current.end(), log.highWatermark())) {
            promoteNext();
            return Progress.ADVANCED;
        }
        return progress(step);
    }

    private Generation begin(KeyedLog log, long nowMillis) {
        return new Generation(environment.store(), environment.hotKeys(), scheme, log, nowMillis);
    }

    private Generation.Step advance(Generation generation, KeyedLog log) {
        long before = generation.rows();
        Generation.Step step = generation.advance(log, environment.limit());
        environment.indexed().accept(generation.rows() - before);
        return step;
    }

    private static Progress progress(Generation.Step step) {
        return switch (step) {
            case CURRENT -> Progress.CURRENT;
            case BLOCKED -> Progress.BLOCKED;
            case ADVANCED, INVALID -> Progress.ADVANCED;
        };
    }

    private void promoteNext() {
        if (serving != null) {
            serving.drop();
        }
        serving = next;
        next = null;
        slowLookups = false;
    }

    /** Deletes the index. */
    public void drop() {
        promoteNext();
        promoteNext();
    }

    /** The offset up to which lookups need not wait for rows. */
    public long end() {
        return serving == null ? 0 : serving.end();
    }

    public IndexState state() {
        return serving == null
                ? IndexState.NONE
                : new IndexState(serving.end(), serving.isBuilding(), serving.misplacedEnd(), serving.cleanedEnd());
    }

    /** Whether lookups have found so many obsolete rows that {@link #renew} should be called. */
    public boolean hasSlowLookups() {
        return slowLookups;
    }

    void noteSlowLookup() {
        slowLookups = true;
    }

    KeyScheme scheme() {
        return scheme;
    }

    /** The rows, if they describe this leader's log up to an offset. */
    @Nullable
    Generation covering(KeyedLog log, long offset) {
        return serving != null && serving.isVerifiedFor(log) && serving.coversStartOf(log) && serving.end() >= offset
                ? serving
                : null;
    }
}
