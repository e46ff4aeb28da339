package io.thalweg.broker.simulation.combined;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.runtime.group.GroupRefusal;
import io.thalweg.broker.runtime.group.MemberStream;
import io.thalweg.broker.simulation.SimClock;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.broker.simulation.coordinator.CoordinatorLog;
import io.thalweg.broker.simulation.coordinator.CoordinatorProcess;
import io.thalweg.broker.simulation.coordinator.SimCluster;
import io.thalweg.broker.simulation.coordinator.SimTopics;
import io.thalweg.broker.simulation.coordinator.Workload;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.UserAttempt;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One consumer group whose members share a changing topic (G1, G3, L8), and one that only commits offsets (G2). */
final class GroupSimulation implements Workload {
    private static final GroupId READERS = new GroupId("readers");
    private static final GroupId COUNTER = new GroupId("counter");
    private static final PartitionId COUNTED = new PartitionId(new TopicId(new UUID(2, 1)), 0);
    private static final MemberOrigin ORIGIN = new MemberOrigin("client", "host", 300_000, "user");

    private final SimCluster cluster;
    private final SimClock clock;
    private final List<String> topics;
    private final List<Member> members = new ArrayList<>();
    private long lastSent;

    /** The highest offset that a commit has confirmed or a fetch has returned. */
    private long lastSeen;

    private int joins;
    private boolean finished;

    GroupSimulation(SimCluster cluster, String changingTopic) {
        this.cluster = cluster;
        clock = cluster.clock;
        topics = List.of("counted", changingTopic);
        cluster.topics.apply(SimTopics.creation(COUNTED.topic(), "counted", 3, Map.of()));
    }

    private CoordinatorLog coordinator() {
        return cluster.shards.get(0);
    }

    @Override
    public void start() {
        cluster.schedule(1, 3, () -> {
            var member = new Member("instance-" + members.size());
            members.add(member);
            member.poll();
        });
        count();
    }

    private void count() {
        if (cluster.isFaulty()) {
            if (clock.chance(0.3)) {
                commit(done -> {});
            }
            fetch(done -> {});
            clock.in(clock.between(1, 150), this::count);
        }
    }

    private void commit(Consumer<Boolean> done) {
        CoordinatorProcess process = coordinator().route();
        long offset = ++lastSent;
        Consumer<Boolean> seen = stored -> lastSeen = Math.max(lastSeen, offset);
        process.groups.commit(
                COUNTER,
                null,
                0,
                0,
                Map.of(COUNTED, new CommittedOffset(offset, -1, "")),
                process.listener("commit", seen.andThen(done), refusal -> {}));
    }

    private void fetch(Consumer<Long> done) {
        CoordinatorProcess process = coordinator().route();
        long expected = lastSeen;
        process.groups.offsets(
                COUNTER,
                Set.of(),
                process.listener(
                        "fetch",
                        offsets -> {
                            long offset = offsets.values().stream()
                                    .mapToLong(CommittedOffset::offset)
                                    .sum();
                            if (offset < expected) {
                                throw new Violation(
                                        "G2", "the committed offset went back from " + expected + " to " + offset);
                            }
                            lastSeen = Math.max(lastSeen, offset);
                            done.accept(offset);
                        },
                        refusal -> {}));
    }

    @Override
    public void finish() {
        cluster.ask("a fetch", this::fetch);
        cluster.ask("a commit", this::commit);
        cluster.await("L8", () -> "the members own " + owned(), 20_000, () -> owned().equals(existing()));
        if (members.size() > 1) {
            removeStalledMember(cluster.any(members));
        }
        finished = true;
    }

    /** An application hangs, and an administrator removes its member while the coordinator may fail. */
    private void removeStalledMember(Member member) {
        cluster.await("L8", () -> member.staticId + " has not joined", 20_000, () -> !member.id.isEmpty());
        var id = new MemberId(member.id);
        member.stalled = true;
        member.partitions = List.of();
        if (clock.chance(0.5)) {
            clock.in(clock.between(0, 30), () -> coordinator().failOver());
        }
        var call = new UUID(3, 1);
        var attempts = new AtomicInteger();
        cluster.<Boolean>ask("a removal", done -> {
            CoordinatorProcess process = coordinator().route();
            var attempt = new UserAttempt(1, call, attempts.incrementAndGet());
            process.groups.removeMember(READERS, id, attempt, process.listener("removal", done, refusal -> {}));
        });
        cluster.await(
                "L8",
                () -> "after a removal, the members own " + owned(),
                20_000,
                () -> owned().equals(existing()) && !List.of("", id.value()).contains(member.id));
    }

    private Set<PartitionId> owned() {
        return members.stream().flatMap(member -> member.partitions.stream()).collect(Collectors.toSet());
    }

    private Set<PartitionId> existing() {
        Set<PartitionId> all = new HashSet<>();
        for (String name : topics) {
            Topic topic = Objects.requireNonNull(cluster.topics.image().topic(name));
            IntStream.range(0, topic.partitions().size()).forEach(index -> all.add(new PartitionId(topic.id(), index)));
        }
        return all;
    }

    /** Keeps its partitions while it reconnects. Its session outlasts the run. */
    private final class Member implements MemberStream {
        private final String staticId;
        private String id = "";
        /** The library still rejoins, but the application neither processes records nor confirms. */
        private boolean stalled;

        private int joinsSinceRemoval = -1;
        private List<PartitionId> partitions = List.of();
        private @Nullable CoordinatorProcess connected;
        private MemberStream stream = this;

        Member(String staticId) {
            this.staticId = staticId;
        }

        void poll() {
            if (connected == null || !connected.isRunning()) {
                join(coordinator().route());
            }
            if (!finished) {
                clock.in(clock.between(20, 300), this::poll);
            }
        }

        private void join(CoordinatorProcess process) {
            connected = process;
            // A coordinator that has only seen a new member cannot know of the removal.
            if (joinsSinceRemoval >= 0 && id.isEmpty() && ++joinsSinceRemoval > 1) {
                stalled = false;
            }
            var request = new JoinRequest(
                    READERS, id, staticId, ORIGIN, TopicSubscription.toTopics(topics), new MemberId("m" + joins++));
            stream = new OpenStream(this);
            process.groups.join(request, process.groups.newConnection(), stream);
        }

        @Override
        public void joined(MemberId member, int heartbeatIntervalMillis) {
            id = member.value();
        }

        @Override
        public void assigned(long memberEpoch, List<PartitionId> assigned) {
            clock.note("%s: owns %s in epoch %d", staticId, assigned, memberEpoch);
            partitions = List.of();
            if (stalled) {
                if (joinsSinceRemoval > 0 && !assigned.isEmpty()) {
                    cluster.fail(new Violation("G3", "a stalled member got " + assigned + " after its removal"));
                }
                return;
            }
            if (assigned.stream()
                    .anyMatch(partition ->
                            owned().contains(partition) && existing().contains(partition))) {
                cluster.fail(new Violation("G1", "one of " + assigned + " has two owners"));
            }
            partitions = assigned;
            CoordinatorProcess process = Objects.requireNonNull(connected);
            clock.in(clock.between(0, 100), () -> {
                if (process.equals(connected) && process.isRunning() && !stalled && !id.isEmpty()) {
                    process.groups.confirmed(READERS, new MemberId(id), memberEpoch, stream);
                }
            });
        }

        @Override
        public void ended(GroupRefusal reason) {
            clock.note("%s: %s", staticId, reason);
            if (reason instanceof GroupRefusal.ByGroup refusal
                    && refusal.rejection().reason() == GroupRejection.Reason.UNKNOWN_MEMBER
                    && !id.isEmpty()) {
                id = "";
                joinsSinceRemoval = 0;
                join(Objects.requireNonNull(connected));
            } else {
                connected = null;
            }
        }
    }

    /** Delivers nothing after its end. A refused confirmation ends a stream that the coordinator still knows. */
    private static final class OpenStream implements MemberStream {
        private final MemberStream member;
        private boolean ended;

        OpenStream(MemberStream member) {
            this.member = member;
        }

        @Override
        public void joined(MemberId id, int heartbeatIntervalMillis) {
            if (!ended) {
                member.joined(id, heartbeatIntervalMillis);
            }
        }

        @Override
        public void assigned(long memberEpoch, List<PartitionId> partitions) {
            if (!ended) {
                member.assigned(memberEpoch, partitions);
            }
        }

        @Override
        public void ended(GroupRefusal reason) {
            if (!ended) {
                ended = true;
                member.ended(reason);
            }
        }
    }
}
