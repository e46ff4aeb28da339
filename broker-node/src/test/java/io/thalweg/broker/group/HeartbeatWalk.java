package io.thalweg.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.HeartbeatRequest.Changes;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A random life of a group of heartbeat members and members with a stream. Requests and answers get lost, members are
 * slow, the coordinator restarts. The walk looks at what the members work on, not at what the coordinator believes.
 */
final class HeartbeatWalk {
    private static final GroupId GROUP = new GroupId("walk");
    private static final MemberOrigin ORIGIN = new MemberOrigin("walker", "127.0.0.1", 45_000, "");
    private static final TopicShape TOPIC = new TopicShape(new TopicId(new UUID(2, 2)), "events", 4);
    private static final Changes ALL = new Changes(1, null, new TreeSet<>(Set.of(TOPIC.name())), null, null);
    private static final int MOST_MEMBERS = 4;
    /** Time stands still, so no timeout can make up for a confirmation that never comes. */
    private static final long NOW = 1;

    private final long seed;
    private final Random random;
    private final CommittedTable table = new CommittedTable();
    private final List<Client> clients = new ArrayList<>();
    private GroupShard shard = new GroupShard(ReadRights.ALL);
    private int nextMember;

    HeartbeatWalk(long seed) {
        this.seed = seed;
        this.random = new Random(seed);
    }

    void run(int steps) {
        table.keep(shard.onCatalog(List.of(TOPIC)));
        for (int step = 0; step < steps; step++) {
            event();
            List<PartitionId> workedOn = workedOn();
            if (Set.copyOf(workedOn).size() < workedOn.size()) {
                throw new AssertionError("seed " + seed + " step " + step + ": two members share one of " + workedOn);
            }
        }
        for (int round = 0; round < 12; round++) {
            for (Client client : clients) {
                client.talk(true);
                client.work();
            }
        }
        assertThat(workedOn()).as("seed %d at rest", seed).hasSize(clients.isEmpty() ? 0 : TOPIC.partitions());
        GroupDescription group = shard.describe(GROUP);
        assertThat(group == null || group.state() == (clients.isEmpty() ? GroupState.EMPTY : GroupState.STABLE))
                .as("seed %d is stable", seed)
                .isTrue();
    }

    private void event() {
        int event = random.nextInt(16);
        if (clients.isEmpty() || event < 2 && clients.size() < MOST_MEMBERS) {
            clients.add(random.nextInt(4) == 0 ? new Streaming() : new Heartbeating());
            return;
        }
        Client client = clients.get(random.nextInt(clients.size()));
        switch (event) {
            case 2, 3 -> {
                clients.remove(client);
                client.leave();
            }
            case 4 -> {
                shard = table.restore(NOW);
                table.keep(shard.onCatalog(List.of(TOPIC)));
            }
            case 5 -> client.talk(false);
            case 6, 7, 8, 9 -> client.work();
            default -> client.talk(seed % 2 == 0 || random.nextBoolean());
        }
    }

    private List<PartitionId> workedOn() {
        return clients.stream().flatMap(client -> client.touched()).toList();
    }

    private abstract class Client {
        final MemberId id = new MemberId("m" + nextMember++);
        Set<PartitionId> working = Set.of();

        Stream<PartitionId> touched() {
            return working.stream();
        }

        abstract void talk(boolean answerArrives);

        abstract void work();

        abstract void leave();
    }

    /** Behaves as Kafka's Java consumer: takes one assignment at a time, and reports only what has changed. */
    private final class Heartbeating extends Client {
        private long epoch;
        private Set<PartitionId> target = Set.of();
        private @Nullable Set<PartitionId> taking;
        private boolean targetIsNew;
        private boolean mustReport;
        private boolean full = true;

        @Override
        Stream<PartitionId> touched() {
            return Stream.concat(working.stream(), taking == null ? Stream.empty() : taking.stream())
                    .distinct();
        }

        @Override
        void talk(boolean answerArrives) {
            // A full report in the middle of taking partitions cannot be told from one after giving them up.
            if (full && taking != null) {
                work();
            }
            HeartbeatAnswer answer = send(epoch, full ? ALL : Changes.NONE, full || mustReport ? working : null);
            assertThat(answer.error()).as("seed %d", seed).isEqualTo(HeartbeatError.NONE);
            mustReport = false;
            full = !answerArrives;
            List<PartitionId> assigned = answer.assigned();
            epoch = full ? epoch : answer.epoch();
            if (!full && assigned != null && !Set.copyOf(assigned).equals(target)) {
                target = Set.copyOf(assigned);
                targetIsNew = true;
            }
        }

        @Override
        void work() {
            if (taking != null) {
                working = taking;
                taking = null;
                mustReport = true;
            } else if (targetIsNew) {
                taking = target;
                targetIsNew = false;
            }
        }

        @Override
        void leave() {
            send(HeartbeatRequest.LEAVE, Changes.NONE, null);
        }

        private HeartbeatAnswer send(long shown, Changes changes, @Nullable Set<PartitionId> owned) {
            var answered =
                    shard.onMemberHeartbeat(new HeartbeatRequest(GROUP, id, shown, "", ORIGIN, changes, owned), NOW);
            table.keep(answered.decision());
            return answered.answer();
        }
    }

    private final class Streaming extends Client {
        private final MemberConnection connection = new MemberConnection(nextMember);

        Streaming() {
            var subscription = TopicSubscription.toTopics(List.of(TOPIC.name()));
            table.keep(shard.onJoin(new JoinRequest(GROUP, "", "", ORIGIN, subscription, id), connection, NOW));
        }

        @Override
        void talk(boolean answerArrives) {}

        @Override
        void work() {
            GroupMember own = Objects.requireNonNull(shard.describe(GROUP)).members().stream()
                    .filter(member -> member.id().equals(id))
                    .findFirst()
                    .orElseThrow();
            working = own.assigned().keySet();
            table.keep(shard.onConfirmed(GROUP, id, own.epoch()));
        }

        @Override
        void leave() {
            table.keep(shard.onLeave(GROUP, id, connection));
        }
    }
}
