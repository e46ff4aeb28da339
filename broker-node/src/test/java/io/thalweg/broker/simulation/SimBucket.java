package io.thalweg.broker.simulation;

import io.thalweg.broker.tier.MemoryTierStore;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.model.TierLocation;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** A bucket with outages, requests that take effect after they have failed, stale listings and damaged responses. */
final class SimBucket {
    /** The longest time after which a failed request takes effect. */
    static final long LATE_MILLIS = 1_000;

    private final SimClock clock;
    private final TierPlan plan;
    private final Consumer<String> onDelete;
    private final MemoryTierStore stored = new MemoryTierStore();
    private final MemoryTierStore origin = new MemoryTierStore();
    private final Map<String, byte[]> everSent = new HashMap<>();
    private final Map<String, List<String>> listings = new HashMap<>();
    private final Set<String> lost = new HashSet<>();
    private long downUntil;
    private boolean healed;
    private int countedRequests;

    SimBucket(SimClock clock, TierPlan plan, Consumer<String> onDelete) {
        this.clock = clock;
        this.plan = plan;
        this.onDelete = onDelete;
        stored.connect(SimOrigin.LOCATION, origin);
    }

    /** The contents of another cluster's bucket, which has the same faults. */
    MemoryTierStore origin() {
        return origin;
    }

    /** The contents, without faults. */
    MemoryTierStore stored() {
        return stored;
    }

    TierStore connect(boolean counted) {
        return new Connection(counted, false);
    }

    int countedRequests() {
        return countedRequests;
    }

    /** Hides an object from all later reads of the brokers. */
    void lose(String key) {
        lost.add(key);
    }

    void heal() {
        healed = true;
        downUntil = 0;
    }

    private boolean fails() {
        return !healed && clock.chance(plan.bucketFaults());
    }

    /** The effect is an event of its own if it is late, and then also outlives its sender. */
    private void change(Runnable effect) {
        boolean timesOut = fails();
        if (timesOut && !plan.stableBrokers()) {
            clock.in(clock.between(0, LATE_MILLIS), effect);
        } else {
            effect.run();
        }
        if (timesOut) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "timed out");
        }
    }

    /** Runs each check as an event of its own, because the caller would treat a violation as a failed request. */
    private final class Connection implements TierStore {
        private final boolean counted;
        private final boolean toOrigin;

        Connection(boolean counted, boolean toOrigin) {
            this.toOrigin = toOrigin;
            this.counted = counted;
        }

        private void begin(String request, String key) {
            clock.note("bucket: %s %s", request, key);
            countedRequests += counted ? 1 : 0;
            if (toOrigin) {
                clock.in(
                        0,
                        () -> Oracle.require(Set.of("GET", "LIST").contains(request), "T9", () -> request + " " + key));
            }
            if (fails() && clock.chance(0.05)) {
                downUntil = clock.now() + clock.between(1, 600);
            }
            if (clock.now() < downUntil) {
                throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "the bucket is down");
            }
        }

        @Override
        public void put(String key, Body body) {
            begin("PUT", key);
            byte[] content = MemoryTierStore.contentOf(body);
            byte[] first = everSent.computeIfAbsent(key, unused -> content);
            clock.in(0, () -> Oracle.require(Arrays.equals(first, content), "T4", () -> key + " gets two contents"));
            change(() -> stored.objects().put(key, content));
        }

        @Override
        public TierStore at(TierLocation location) {
            return new Connection(counted, true);
        }

        @Override
        public byte[] get(String key) {
            return get(key, 0, Integer.MAX_VALUE);
        }

        @Override
        public byte[] get(String key, long position, int length) {
            begin("GET", key);
            if (lost.contains(key)) {
                throw new TierFailure(TierFailure.Kind.MISSING, key + " is lost");
            }
            byte[] content = (toOrigin ? origin : stored).get(key, position, length);
            if (content.length == 0 || !fails()) {
                return content;
            }
            if (clock.chance(0.3)) {
                throw new TierFailure(TierFailure.Kind.MISSING, key + " does not exist");
            }
            content[clock.pick(content.length)] ^= (byte) (1 << clock.pick(8));
            return clock.chance(0.2) ? Arrays.copyOf(content, content.length / 2) : content;
        }

        @Override
        public List<String> list(String prefix, String afterKey, int limit) {
            begin("LIST", prefix);
            List<String> current = (toOrigin ? origin : stored).list(prefix, afterKey, limit);
            List<String> stale = listings.put(prefix + " " + afterKey + " " + limit, current);
            return stale != null && !plan.stableBrokers() && fails() ? stale : current;
        }

        @Override
        public void delete(String key) {
            begin("DELETE", key);
            change(() -> {
                stored.delete(key);
                clock.in(0, () -> onDelete.accept(key));
            });
        }
    }
}
