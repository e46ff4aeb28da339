package io.thalweg.broker.simulation.share;

import static io.thalweg.broker.share.ShareSettingCatalogue.AUTO_OFFSET_RESET;
import static io.thalweg.broker.share.ShareSettingCatalogue.BACKOFF_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.DEAD_LETTER_TOPIC;
import static io.thalweg.broker.share.ShareSettingCatalogue.DELIVERY_LIMIT;
import static io.thalweg.broker.share.ShareSettingCatalogue.LOCK_DURATION_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.MAX_BACKOFF_MS;
import static io.thalweg.broker.share.ShareSettingCatalogue.MAX_LOCKS;
import static io.thalweg.broker.share.ShareSettingCatalogue.ORDER;
import static io.thalweg.broker.share.ShareSettingCatalogue.SCHEDULE;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.broker.share.coordinator.ShardLimits;
import io.thalweg.broker.share.coordinator.ShareDecision;
import io.thalweg.broker.share.coordinator.ShareShard;
import io.thalweg.broker.simulation.SimClock;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The group's coordinator partition. Decisions commit in order, after a delay. At a failover, any prefix of the
 * uncommitted ones survives, and the next term restores its shard from the rows.
 */
final class ModelCoordinator {
    private record Uncommitted(List<Row> rows, Runnable respond) {}

    private final World world;
    private final SimClock clock;
    private final ShardLimits limits;
    private final Map<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);
    private final Deque<Uncommitted> uncommitted = new ArrayDeque<>();
    private ShareShard shard;
    private long epoch;

    ModelCoordinator(World world) {
        this.world = world;
        clock = world.clock;
        limits = clock.chance(0.15) ? new ShardLimits(400, 10, 10, 10, 1 << 20) : ShardLimits.DEFAULT;
        shard = new ShareShard(limits, id -> false, epoch, clock.now());
        Map<String, String> settings = new HashMap<>();
        for (String name : List.of(LOCK_DURATION_MS, DELIVERY_LIMIT, DEAD_LETTER_TOPIC, BACKOFF_MS, MAX_LOCKS, ORDER)) {
            settings.put(name, anyValue(name));
        }
        settings.put(MAX_BACKOFF_MS, "1000");
        settings.put(SCHEDULE, clock.chance(0.4) ? "timestamp" : "none");
        settings.put(AUTO_OFFSET_RESET, clock.chance(0.3) ? "latest" : "earliest");
        clock.note("settings: %s", new TreeMap<>(settings));
        commit(shard.create(World.KEY.group(), settings, clock.now()).rows());
    }

    private String anyValue(String name) {
        return switch (name) {
            case LOCK_DURATION_MS -> Long.toString(clock.between(100, 1_500));
            case DELIVERY_LIMIT -> clock.chance(0.3) ? "0" : Long.toString(clock.between(1, 6));
            case DEAD_LETTER_TOPIC -> clock.chance(0.7) ? "dead" : "";
            case BACKOFF_MS -> clock.chance(0.3) ? "0" : Long.toString(clock.between(1, 400));
            case MAX_LOCKS -> clock.chance(0.2) ? "3" : "10000";
            default -> clock.chance(0.6) ? "key" : "none";
        };
    }

    void takeOver(long leaderEpoch, Consumer<ShareState> respond) {
        decide(current -> current.takeOver(World.KEY, leaderEpoch), respond);
    }

    void write(ShareWrite write, Consumer<ShareWriteResult> respond) {
        ShareWrite seen = !world.breaks(Mutation.SEQUENCE_IGNORED)
                ? write
                : new ShareWrite(
                        write.key(),
                        write.stateEpoch(),
                        write.ownerEpoch(),
                        1,
                        write.readPosition(),
                        write.startOffset(),
                        write.unfinished(),
                        write.pages());
        decide(current -> current.write(List.of(seen)), results -> respond.accept(results.get(0)));
    }

    void changeSetting() {
        List<String> names = List.of(LOCK_DURATION_MS, DELIVERY_LIMIT, DEAD_LETTER_TOPIC, BACKOFF_MS, MAX_LOCKS, ORDER);
        String name = names.get(clock.pick(names.size()));
        String value = anyValue(name);
        boolean reorders = name.equals(ORDER)
                && !value.equals(shard.storedSettings(World.KEY.group()).get(ORDER));
        clock.note("operator: %s=%s", name, value);
        decide(
                current ->
                        current.alter(World.KEY.group(), Map.of(), Map.of(name, value), Set.of(), false, clock.now()),
                stored -> world.reachIf(reorders, Situation.ORDER_CHANGED));
    }

    void reset() {
        long offset = clock.between(world.log.start(), world.log.end());
        clock.note("operator: reset to %d", offset);
        decide(
                current -> current.reset(World.KEY.group(), Map.of(World.KEY.partition(), offset), clock.now()),
                done -> world.reach(Situation.RESET));
    }

    /** A refused call has no response, so its caller times out. */
    private <T> void decide(Function<ShareShard, ShareDecision<T>> call, Consumer<T> respond) {
        ShareDecision<T> decision;
        try {
            decision = call.apply(shard);
        } catch (ShareException refusal) {
            clock.note("coordinator: %s", refusal.getMessage());
            return;
        }
        uncommitted.add(new Uncommitted(decision.rows(), () -> respond.accept(decision.result())));
        long term = epoch;
        clock.in(world.faulty ? clock.delay(30, 400) : 1, () -> {
            if (term == epoch) {
                Uncommitted next = uncommitted.remove();
                commit(next.rows());
                next.respond().run();
            }
        });
    }

    private void commit(List<Row> decided) {
        decided.forEach(row -> rows.compute(row.key(), (key, old) -> row.value()));
    }

    void failOver() {
        int kept = clock.pick(uncommitted.size() + 1);
        clock.note("coordinator: failover, %d of %d decisions survive", kept, uncommitted.size());
        world.reachIf(kept > 0, Situation.DECISION_KEPT);
        world.reachIf(kept < uncommitted.size(), Situation.DECISION_LOST);
        for (int index = 0; index < kept; index++) {
            commit(uncommitted.remove().rows());
        }
        uncommitted.clear();
        shard = restore();
    }

    private ShareShard restore() {
        var restored = new ShareShard(limits, id -> false, ++epoch, clock.now());
        rows.forEach(restored::restore);
        if (!restored.start().rows().isEmpty()) {
            throw new IllegalStateException("The committed rows need a repair");
        }
        return restored;
    }

    /** Ends the run, and returns the state that the committed rows hold. */
    ShareState committedState() {
        return restore().takeOver(World.KEY, Long.MAX_VALUE).result();
    }
}
