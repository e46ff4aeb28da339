package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.Coordinator.GROUP;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupMember;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.GroupState;
import io.thalweg.broker.group.HeartbeatRequest;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.ReadingHabits;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;

/** The members of one group that reads one topic, in any of the three protocols. */
final class AnyMembers {
    enum Protocol {
        NATIVE,
        HEARTBEAT,
        CLASSIC
    }

    private static final MemberConnection STREAM = new MemberConnection(1);

    ReadingHabits habits = ReadingHabits.UNKNOWN;
    String classicProtocol = "range";

    private final Coordinator coordinator;
    private final Protocol protocol;
    private final List<String> names = new ArrayList<>();
    private final Map<String, Client> clients = new TreeMap<>();
    private final Map<Integer, String> owners = new TreeMap<>();
    private String leader = "";
    private int assignedCount;
    private int joins;

    AnyMembers(Coordinator coordinator, Protocol protocol) {
        this.coordinator = coordinator;
        this.protocol = protocol;
    }

    int size() {
        return names.size();
    }

    void join() {
        String name = "m" + ++joins;
        names.add(name);
        switch (protocol) {
            case NATIVE -> {
                JoinRequest plain = Coordinator.ownJoin(name);
                var join = new JoinRequest(
                        GROUP, "", "", plain.origin(), plain.subscription(), plain.newMemberId(), habits);
                coordinator.keep(shard().onJoin(join, STREAM, coordinator.now()));
            }
            case HEARTBEAT -> beat(name, HeartbeatRequest.JOIN, Set.of());
            case CLASSIC -> {
                Client client = coordinator.client(name).offering(classicProtocol);
                clients.put(name, client.join());
                assignedCount = 0;
            }
        }
    }

    void leave() {
        String name = names.removeFirst();
        switch (protocol) {
            case NATIVE -> coordinator.keep(shard().onLeave(GROUP, new MemberId(name), STREAM));
            case HEARTBEAT -> beat(name, HeartbeatRequest.LEAVE, Set.of());
            case CLASSIC ->
                coordinator.leave(requireNonNull(clients.remove(name)).identity());
        }
    }

    /**
     * Finishes any rebalance, and returns the owner of each assigned partition.
     *
     * @param count the partitions that a classic leader knows
     */
    Map<Integer, String> settle(int count) {
        if (protocol == Protocol.CLASSIC) {
            if (count != assignedCount
                    || clients.values().stream().anyMatch(one -> one.heartbeat() != ClassicError.NONE)) {
                rebalance(count);
            }
            return Map.copyOf(owners);
        }
        for (int round = 0; group().state() == GroupState.ASSIGNING; round++) {
            assertThat(round).isLessThan(10);
            for (GroupMember member : group().members()) {
                if (protocol == Protocol.NATIVE) {
                    coordinator.keep(shard().onConfirmed(GROUP, member.id(), member.epoch()));
                } else {
                    beat(member.id().value(), member.epoch(), member.assigned().keySet());
                }
            }
        }
        owners.clear();
        for (GroupMember member : group().members()) {
            member.assigned()
                    .keySet()
                    .forEach(one -> owners.put(one.index(), member.id().value()));
        }
        return Map.copyOf(owners);
    }

    private void rebalance(int count) {
        List<Client> all = List.copyOf(clients.values());
        // In a stable group, only the leader's join begins a rebalance.
        all.stream()
                .filter(client -> !client.id.isEmpty())
                .sorted(Comparator.comparing(client -> !client.id.equals(leader)))
                .forEach(Client::join);
        for (int second = 0; all.stream().anyMatch(Client::waits); second++) {
            assertThat(second).isLessThan(10);
            coordinator.pass(1_000);
        }
        leader = all.stream().map(Client::joined).toList().getFirst().leader();
        Map<String, OpaqueBytes> assignments = new HashMap<>();
        for (int at = 0; at < all.size(); at++) {
            assignments.put(
                    all.get(at).id,
                    Coordinator.assignment(IntStream.iterate(at, index -> index < count, index -> index + all.size())
                            .mapToObj(index -> new TopicPartition(ORDERS.name(), index))
                            .toArray(TopicPartition[]::new)));
        }
        all.forEach(client -> client.sync(client.id.equals(leader) ? assignments : Map.of()));
        owners.clear();
        for (Client client : all) {
            ConsumerProtocol.deserializeAssignment(client.assigned().view())
                    .partitions()
                    .forEach(one -> owners.put(one.partition(), client.name));
        }
        assignedCount = count;
    }

    void commit(int partition, long offset) {
        var offsets = Map.of(new PartitionId(ORDERS.id(), partition), new CommittedOffset(offset, 1, ""));
        String owner = owners.get(partition);
        if (protocol == Protocol.CLASSIC) {
            assertThat(requireNonNull(clients.get(owner)).commit(offsets)).isEqualTo(ClassicError.NONE);
            return;
        }
        GroupMember member = group().members().stream()
                .filter(one -> one.id().value().equals(owner))
                .findAny()
                .orElseThrow();
        coordinator.keep(
                protocol == Protocol.NATIVE
                        ? shard().onCommit(GROUP, member.id(), member.epoch(), offsets)
                        : shard().onHeartbeatCommit(GROUP, member.id(), member.epoch(), offsets)
                                .decision());
    }

    private void beat(String name, long epoch, Set<PartitionId> owned) {
        var origin = new MemberOrigin(name, "host", Coordinator.SESSION_MILLIS, "");
        var changes = new HeartbeatRequest.Changes(
                Coordinator.REBALANCE_MILLIS, null, new TreeSet<>(Set.of(ORDERS.name())), null, null);
        var request = new HeartbeatRequest(GROUP, new MemberId(name), epoch, "", origin, changes, owned);
        coordinator.keep(shard().onMemberHeartbeat(request, coordinator.now()).decision());
    }

    private GroupDescription group() {
        return coordinator.group();
    }

    private GroupShard shard() {
        return coordinator.shard().shard();
    }
}
