package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.Coordinator.GROUP;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS;
import static io.thalweg.broker.group.classic.Coordinator.REBALANCE_MILLIS;
import static io.thalweg.broker.group.classic.Coordinator.SESSION_MILLIS;
import static io.thalweg.broker.group.classic.Coordinator.bytes;
import static io.thalweg.broker.group.classic.Coordinator.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.classic.ClassicAnswer.Joined;
import io.thalweg.broker.group.classic.ClassicAnswer.Synced;
import io.thalweg.metadata.model.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/** A classic member as a test drives it, request by request. Its fields are what its next request says. */
final class Client {
    final String name;
    GroupId group = GROUP;
    String id = "";
    String instanceId = "";
    String type = "consumer";
    List<String> protocols = List.of("range");
    OpaqueBytes metadata = subscription(ORDERS.name());
    int sessionMillis = SESSION_MILLIS;
    int generation = -1;
    long connection = 1;
    boolean asksForId;
    boolean canSkipAssignment = true;

    private final Coordinator coordinator;
    private Ticket last = new Ticket(0);

    Client(Coordinator coordinator, String name) {
        this.coordinator = coordinator;
        this.name = name;
    }

    Client instance(String named) {
        instanceId = named;
        return this;
    }

    Client offering(String... names) {
        protocols = List.of(names);
        return this;
    }

    Client saying(OpaqueBytes said) {
        metadata = said;
        return this;
    }

    ClassicIdentity identity() {
        return new ClassicIdentity(id, instanceId, connection);
    }

    Client join() {
        var offered = protocols.stream()
                .map(protocol -> new MemberProfile.Protocol(protocol, metadata))
                .toList();
        var profile = new MemberProfile(instanceId, name, "host", sessionMillis, REBALANCE_MILLIS, offered);
        var join = new ClassicJoin(group, id, type, profile, asksForId, canSkipAssignment, coordinator.random());
        last = coordinator.send((shard, ticket, now) -> shard.onJoin(join, ticket, now));
        return this;
    }

    /** Takes the answer to its join. */
    Joined joined() {
        assertThat(answer()).isInstanceOf(Joined.class);
        Joined joined = (Joined) answer();
        id = joined.memberId();
        generation = joined.generation();
        return joined;
    }

    Client sync() {
        return sync(Map.of());
    }

    Client sync(Map<String, OpaqueBytes> assignments) {
        var sync = new ClassicSync(group, identity(), generation, type, "", assignments);
        last = coordinator.send((shard, ticket, now) -> shard.onSync(sync, ticket, now));
        return this;
    }

    /** Gives each its name as its assignment. */
    Client assign(List<Client> members) {
        return sync(members.stream().collect(Collectors.toMap(member -> member.id, member -> bytes(member.name))));
    }

    OpaqueBytes assigned() {
        assertThat(answer()).isInstanceOf(Synced.class);
        return ((Synced) answer()).assignment();
    }

    ClassicError heartbeat() {
        return coordinator
                .ask((shard, ticket, now) -> shard.onHeartbeat(group, identity(), generation, ticket, now))
                .error();
    }

    ClassicError commit(PartitionId partition, long offset) {
        return commit(Map.of(partition, new CommittedOffset(offset, -1, "")));
    }

    ClassicError commit(Map<PartitionId, CommittedOffset> offsets) {
        return coordinator
                .ask((shard, ticket, now) -> shard.onCommit(group, identity(), generation, offsets, ticket, now))
                .error();
    }

    Ticket ticket() {
        return last;
    }

    /** Whether its last join or sync has no answer yet. */
    boolean waits() {
        return coordinator.answer(last) == null;
    }

    ClassicAnswer answer() {
        return Objects.requireNonNull(coordinator.answer(last), () -> name + " still waits");
    }

    ClassicError error() {
        return answer().error();
    }
}
