package io.thalweg.broker.simulation.share;

import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.runtime.group.ShareCoordinators;
import io.thalweg.broker.runtime.loop.LoopClock;
import io.thalweg.broker.runtime.share.DeadLetterWriter;
import io.thalweg.broker.runtime.share.ShareLeaderPorts;
import io.thalweg.broker.runtime.share.ShareLeaders;
import io.thalweg.broker.runtime.share.ShareStates;
import io.thalweg.broker.runtime.share.SteppedLeaders;
import io.thalweg.broker.share.IndexSpace;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareKey;
import io.thalweg.broker.share.ShareState;
import io.thalweg.broker.share.ShareWrite;
import io.thalweg.broker.share.ShareWriteResult;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.coordinator.SimTopics;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.nio.LongBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A broker process with the production {@link ShareLeaders}. Its clocks, threads and connections are simulated. */
final class QueueBroker implements ShareStates, DeadLetterWriter {
    final LedPartitions partitions;

    /** Whether the coordinator is out of reach, so that a deposed leader does not learn that it is fenced. */
    boolean isolated;

    /** A leader is often deposed because it is slow, so its responses arrive late. */
    boolean slow;

    private final World world;
    private final SimClock clock;
    private final String name;
    private final SimTopics.Feed image;
    private final SteppedLeaders stepped;
    private final long timeoutMillis;
    private final Map<ShareKey, ShareState> taken = new HashMap<>();
    private boolean running = true;
    private long clockLagMillis;
    private long turnAtMillis = Long.MAX_VALUE;

    QueueBroker(World world, int index) {
        this.world = world;
        clock = world.clock;
        name = "broker " + index;
        partitions = new LedPartitions(clock);
        image = world.cluster.topics.newFeed();
        timeoutMillis = clock.chance(0.6) ? 200 : World.MAX_LATE_MILLIS;
        long origin = clock.between(-1_000_000, 1_000_000);
        var clocks = new LoopClock(
                () -> world.wallMillis() - (world.isFaulty() ? clockLagMillis : 0),
                () -> (origin + clock.now()) * 1_000_000);
        stepped = new SteppedLeaders(
                new ShareLeaderPorts(partitions, this, this, image, clocks, new IndexDisk(world)),
                world.limits,
                clock.chance(0.2) ? 4 << 10 : 64 << 20,
                world.lacksMemory && clock.chance(0.5) ? 16 << 10 : 64 << 20,
                read -> clock.in(world.isFaulty() ? clock.delay(5, 300) : 1, read),
                () -> turnIn(world.isFaulty() ? clock.delay(1, 100) : 0));
    }

    @Override
    public String toString() {
        return name;
    }

    ShareLeaders leaders() {
        return stepped.leaders();
    }

    <T> void call(String title, Function<ShareLeaders, CompletableFuture<T>> request, Consumer<T> done) {
        world.cluster.expect(title, () -> running, request.apply(leaders()), done, failure -> {});
    }

    /** Returns the epoch of this broker's last take-over. */
    long ownerEpoch(ShareKey key) {
        return taken.containsKey(key) ? taken.get(key).ownerEpoch() : 0;
    }

    long stateEpoch(ShareKey key) {
        return Objects.requireNonNull(taken.get(key)).stateEpoch();
    }

    void stop(boolean orderly) {
        clock.note("%s: stops, orderly: %s", this, orderly);
        if (orderly) {
            leaders().close();
        }
        running = false;
    }

    /** A broker that doubts its wall clock uses the earlier bound, so the clock is never ahead. */
    void setClock() {
        clockLagMillis = clock.chance(0.3) ? 0 : clock.between(0, clock.chance(0.5) ? 3_000 : 400L * 86_400_000);
        world.maxClockLagMillis = Math.max(world.maxClockLagMillis, clockLagMillis);
        clock.note("%s: the clock is %d ms behind", this, clockLagMillis);
    }

    private void turnIn(long millis) {
        if (millis < turnAtMillis - clock.now()) {
            turnAtMillis = clock.now() + millis;
            clock.at(turnAtMillis, () -> {
                if (running && turnAtMillis == clock.now()) {
                    turnAtMillis = Long.MAX_VALUE;
                    turnIn(stepped.turn());
                }
            });
        }
    }

    private Optional<ShareOracle> oracle(PartitionId id) {
        return world.partitions.stream()
                .filter(partition -> partition.key.partition().equals(id))
                .map(partition -> partition.oracle)
                .findFirst();
    }

    @Override
    public CompletableFuture<ShareState> takeOver(ShareKey key, long leaderEpoch) {
        return send("take-over", (shard, now) -> shard.takeOver(key, leaderEpoch), state -> {
            clock.note(
                    "%s: owns partition %d as %d/%d at %s",
                    this, key.partition().index(), state.stateEpoch(), state.ownerEpoch(), state.readPosition());
            taken.put(key, state);
            world.settings.add(state.settings());
            oracle(key.partition()).ifPresent(oracle -> oracle.takenOver(state));
        });
    }

    @Override
    public CompletableFuture<List<ShareWriteResult>> write(List<ShareWrite> writes) {
        for (ShareWrite write : writes) {
            clock.note(
                    "%s: write %d of partition %d, %d unfinished from %d to %d",
                    this,
                    write.sequence(),
                    write.key().partition().index(),
                    write.unfinished(),
                    write.startOffset(),
                    write.readPosition());
            oracle(write.key().partition()).ifPresent(oracle -> oracle.writes(write));
            if (world.isFaulty() && clock.chance(world.writeFailoverRate * (write.sequence() == 1 ? 5 : 1))) {
                deposeSoon(write.key(), write.sequence() == 1);
            }
        }
        return send("write", (shard, now) -> shard.write(writes), results -> {
            for (int i = 0; i < writes.size(); i++) {
                written(writes.get(i), results.get(i));
            }
        });
    }

    private void deposeSoon(ShareKey key, boolean losesWrite) {
        isolated |= losesWrite;
        clock.in(losesWrite ? clock.between(0, 500) : 0, () -> {
            isolated = false;
            world.partitions.stream()
                    .filter(partition ->
                            partition.key.equals(key) && partition.leader().equals(this))
                    .forEach(ModelPartition::failOver);
        });
    }

    private void written(ShareWrite write, ShareWriteResult result) {
        clock.note("%s: %s", this, result.getClass().getSimpleName());
        world.reachIf(result instanceof ShareWriteResult.Fenced, Situation.OWNER_FENCED);
        if (result instanceof ShareWriteResult.Stored stored) {
            world.settings.add(stored.settings());
            oracle(write.key().partition()).ifPresent(oracle -> oracle.stored(write));
            world.reachIf(stored.shardFull(), Situation.SHARD_FULL);
        }
    }

    private <T> CompletableFuture<T> send(
            String title, ShareCoordinators.Operation<T> operation, Consumer<T> observer) {
        var response = new CompletableFuture<T>();
        Consumer<T> done = result -> respond(() -> {
            if (running && response.complete(result)) {
                observer.accept(result);
            }
        });
        if (!isolated) {
            world.send(() -> world.decide(
                    title, operation, done, failure -> respond(() -> response.completeExceptionally(failure))));
        }
        clock.in(timeoutMillis, () -> {
            if (!response.isDone()) {
                clock.note("%s: %s times out", this, title);
                response.completeExceptionally(new ShareException(ShareError.COORDINATOR_UNAVAILABLE, "timeout"));
            }
        });
        return response;
    }

    private void respond(Runnable arrival) {
        world.send(() -> clock.in(slow && clock.chance(0.7) ? clock.between(0, World.MAX_LATE_MILLIS) : 0, arrival));
    }

    @Override
    public CompletableFuture<Void> append(String topic, List<Letter> letters) {
        var response = new CompletableFuture<Void>();
        clock.in(clock.delay(50, 1_000), () -> {
            Topic target = world.cluster.topics.image().topic(topic);
            if (target == null || !target.config().acceptsDeadLetters()) {
                response.completeExceptionally(new ShareException(ShareError.INVALID_SETTING, "unusable topic"));
                return;
            }
            boolean acknowledged = !world.isFaulty() || clock.chance(0.7);
            if (acknowledged || clock.chance(0.3)) {
                letters.forEach(letter -> appendDeadLetter(letter.id(), letter.record()));
            }
            if (acknowledged) {
                response.complete(null);
            } else {
                response.completeExceptionally(new ShareException(ShareError.NOT_LEADER, "timeout"));
            }
        });
        return response;
    }

    /** The value of a record names its topic, which may have been replaced by another with the same name. */
    private void appendDeadLetter(long id, PlainRecord letter) {
        byte[] topic = new byte[Objects.requireNonNull(letter.value()).remaining()];
        Objects.requireNonNull(letter.value()).duplicate().get(topic);
        var source = new PartitionId(TopicId.fromBytes(topic), Integer.parseInt(header(letter, "partition")));
        oracle(source)
                .ifPresent(oracle ->
                        oracle.deadLetter(id, Long.parseLong(header(letter, "offset")), header(letter, "reason")));
    }

    /** Small segments for the index of scheduled jobs, on a disk that is sometimes full. */
    private record IndexDisk(World world) implements IndexSpace.Segments {
        @Override
        public @Nullable LongBuffer push() {
            boolean full = world.isFaulty() && world.clock.chance(0.05);
            world.reachIf(full, Situation.INDEX_DISK_FULL);
            return full ? null : LongBuffer.allocate(1_024);
        }

        @Override
        public void pop() {}
    }

    private static String header(PlainRecord letter, String name) {
        return letter.headers().stream()
                .filter(header -> header.name().equals("thalweg.dead." + name))
                .map(header -> StandardCharsets.UTF_8
                        .decode(header.value().duplicate())
                        .toString())
                .findFirst()
                .orElseThrow();
    }
}
