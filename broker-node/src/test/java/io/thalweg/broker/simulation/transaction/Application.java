package io.thalweg.broker.simulation.transaction;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.transaction.coordinator.EndRequest;
import java.util.ArrayList;
import java.util.List;

/**
 * A consume-transform-produce application. A new producer replaces one that has stopped, or one that only seems to
 * have, and which continues as a zombie.
 */
final class Application {
    /** What keeps a former producer from committing offsets. */
    enum Fencing {
        /** All producers have the same transactional id. */
        BY_ID,
        /** Each has its own id, and names its group member with the offsets (KIP-447). */
        BY_MEMBER,
        /** Its member owns the id, and the offsets are part of the end. */
        OWNED
    }

    final String name;
    final GroupId group;
    final EndRequest.Protocol protocol;
    final Fencing fencing;
    final List<Attempt> attempts = new ArrayList<>();

    private final World world;
    private final List<ModelProducer> producers = new ArrayList<>();
    /** The latest time at which a producer began an init that has completed. */
    private long newestInitMillis = -1;

    private boolean stopping;
    private boolean stopped;

    Application(World world, int index) {
        this.world = world;
        this.name = "app-" + index + "-" + world.clock.pick(10);
        this.group = new GroupId("group-" + index + "-" + world.clock.pick(10));
        int kind = world.clock.pick(4);
        this.protocol = switch (kind) {
            case 0 -> EndRequest.Protocol.KAFKA_V1;
            case 1 -> EndRequest.Protocol.KAFKA_V2;
            default -> EndRequest.Protocol.NATIVE;
        };
        Fencing named = world.clock.chance(0.5) ? Fencing.BY_ID : Fencing.BY_MEMBER;
        this.fencing = kind == 3 ? Fencing.OWNED : named;
        world.clock.note("%s: %s, %s, %s in shard %d", name, protocol, fencing, group, groupShard());
    }

    int groupShard() {
        return group.coordinatorPartition(world.cluster.shards.size());
    }

    /** Starts another producer. The earlier ones continue until they are fenced. */
    void startProducer() {
        if (!stopped) {
            var producer = new ModelProducer(world, this);
            producers.add(producer);
            producer.start();
        }
    }

    /** The newest producer crashes, and another one starts. */
    void crash() {
        if (!producers.isEmpty()) {
            producers.get(producers.size() - 1).stop();
        }
    }

    void onStopped(ModelProducer producer) {
        producers.remove(producer);
        if (producers.isEmpty()) {
            world.clock.in(world.clock.between(0, 200), this::startProducer);
        }
    }

    /** Soon after the next commit, all producers crash in the middle of their work, and none follows. */
    void stopAfterNextCommit() {
        stopping = true;
    }

    private void stop() {
        stopped = true;
        List.copyOf(producers).forEach(ModelProducer::stop);
    }

    void onInitialized(long begunMillis) {
        newestInitMillis = Math.max(newestInitMillis, begunMillis);
    }

    /** Whether a producer is certainly fenced, given the time at which its init completed. */
    boolean hasInitAfter(long millis) {
        return fencing == Fencing.BY_ID && newestInitMillis > millis;
    }

    void onCommitted() {
        if (stopping) {
            world.clock.in(world.clock.between(0, 80), this::stop);
        }
        world.reach(
                switch (protocol) {
                    case KAFKA_V1 -> Situation.VERSION_1_COMMIT;
                    case KAFKA_V2 -> Situation.VERSION_2_COMMIT;
                    case NATIVE -> fencing == Fencing.OWNED ? Situation.MEMBER_COMMIT : Situation.NATIVE_COMMIT;
                });
    }

    boolean isStopped() {
        return stopped;
    }
}
