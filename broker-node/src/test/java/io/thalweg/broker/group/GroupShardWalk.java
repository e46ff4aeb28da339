package io.thalweg.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/**
 * A random life of one group: members join, confirm, commit, fall silent, come back; the coordinator restarts from its
 * table. After every event no partition is in two members, and a quiet end gives every partition an owner.
 */
final class GroupShardWalk {
    private static final GroupId GROUP = new GroupId("walk");
    private static final MemberOrigin ORIGIN = new MemberOrigin("walker", "127.0.0.1", 5_000, "alice");

    private final long seed;
    private final Random random;
    private final CommittedTable table = new CommittedTable();
    private GroupShard shard = new GroupShard(ReadRights.ALL);
    private TopicShape topic = new TopicShape(new TopicId(new UUID(2, 2)), "events", 9);
    private long now = 1;
    private int nextMember;

    GroupShardWalk(long seed) {
        this.seed = seed;
        this.random = new Random(seed);
    }

    void run(int steps) {
        keep(shard.onCatalog(List.of(topic)));
        for (int step = 0; step < steps; step++) {
            now += random.nextInt(900);
            event();
            check(step);
        }
        confirmAll();
        List<GroupMember> members = members();
        if (!members.isEmpty()) {
            long owned = members.stream()
                    .mapToLong(member -> member.assigned().size())
                    .sum();
            assertThat(owned).as("seed %d: every partition has an owner", seed).isEqualTo(topic.partitions());
        }
    }

    private void event() {
        switch (random.nextInt(9)) {
            case 0 -> join("", "");
            case 1 -> join("", "static-" + random.nextInt(2));
            case 2 -> any(member -> join(member.id().value(), ""));
            case 3 -> any(member -> keep(shard.onConfirmed(GROUP, member.id(), member.epoch())));
            case 4 -> any(member -> keep(shard.onLeave(GROUP, member.id(), new MemberConnection(nextMember))));
            case 5 -> keep(shard.onTick(now));
            case 6 -> any(this::commit);
            case 7 -> renewTopic();
            default -> restart();
        }
    }

    private void join(String memberId, String staticId) {
        var request = new JoinRequest(
                GROUP,
                memberId,
                staticId,
                ORIGIN,
                TopicSubscription.toTopics(List.of(topic.name())),
                new MemberId("m" + nextMember++));
        keep(shard.onJoin(request, new MemberConnection(nextMember), now));
    }

    private void any(java.util.function.Consumer<GroupMember> action) {
        List<GroupMember> members = members();
        if (!members.isEmpty()) {
            action.accept(members.get(random.nextInt(members.size())));
        }
    }

    /** Positions of what the member holds or gives up, under its newest epoch. */
    private void commit(GroupMember member) {
        Map<PartitionId, CommittedOffset> offsets = new HashMap<>();
        var position = new CommittedOffset(now, 1, "");
        member.assigned().keySet().forEach(partition -> offsets.put(partition, position));
        member.revoking().forEach(partition -> offsets.put(partition, position));
        GroupDecision decision = keep(shard.onCommit(GROUP, member.id(), member.epoch(), offsets));
        assertThat(decision.rejection()).as("seed %d: the owner's commit", seed).isNull();
    }

    /** The topic is deleted and created again, and both are heard of at once or one after the other. */
    private void renewTopic() {
        TopicId old = topic.id();
        topic = new TopicShape(new TopicId(new UUID(2, random.nextLong())), topic.name(), topic.partitions());
        keep(shard.onTopicsDeleted(Set.of(old)));
        if (random.nextBoolean()) {
            keep(shard.onCatalog(List.of()));
        }
        keep(shard.onCatalog(List.of(topic)));
    }

    private void confirmAll() {
        for (int round = 0; round < 20; round++) {
            members().forEach(member -> keep(shard.onConfirmed(GROUP, member.id(), member.epoch())));
        }
    }

    private void check(int step) {
        List<PartitionId> held = new ArrayList<>();
        for (GroupMember member : members()) {
            held.addAll(member.assigned().keySet());
            held.addAll(member.revoking());
        }
        assertThat(held)
                .as("seed %d step %d: one holder per partition", seed, step)
                .doesNotHaveDuplicates();
        assertThat(shard.offsets(GROUP, Set.of()).keySet())
                .as("seed %d step %d: positions are those of the topic that is there", seed, step)
                .allMatch(partition -> partition.topic().equals(topic.id()));
    }

    private List<GroupMember> members() {
        GroupDescription description = shard.describe(GROUP);
        return description == null ? List.of() : description.members();
    }

    private void restart() {
        shard = table.restore(now);
        keep(shard.onCatalog(List.of(topic)));
    }

    private GroupDecision keep(GroupDecision decision) {
        return table.keep(decision);
    }
}
