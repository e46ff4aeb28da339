package io.thalweg.broker.group.classic;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.FenceQuestion;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.MemberOrigin;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.TopicSubscription;
import io.thalweg.broker.group.classic.ClassicAnswer.Left;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** A shard whose decisions are committed at once, with its table, its clock and the answers that it gave. */
final class Coordinator {
    static final GroupId GROUP = new GroupId("billing");
    static final TopicShape ORDERS = new TopicShape(new TopicId(new UUID(1, 1)), "orders", 4);
    static final TopicShape BILLS = new TopicShape(new TopicId(new UUID(2, 2)), "bills", 1);
    static final PartitionId ORDERS_0 = new PartitionId(ORDERS.id(), 0);
    static final PartitionId BILLS_0 = new PartitionId(BILLS.id(), 0);
    static final int SESSION_MILLIS = 10_000;
    static final int REBALANCE_MILLIS = 30_000;
    private static final int TICK_MILLIS = 100;

    final StoredRows table = new StoredRows();
    final List<String> notes = new ArrayList<>();
    private final Map<Ticket, ClassicAnswer> answers = new HashMap<>();
    private long nowMillis = 77_000;
    private long tickets;
    private ClassicShard shard = table.restore(nowMillis);

    ClassicShard shard() {
        return shard;
    }

    Client client(String name) {
        return new Client(this, name);
    }

    /** New clients that are the members of a stable group; the first leads. */
    List<Client> stable(String... names) {
        return stable(Stream.of(names).map(this::client).toList());
    }

    List<Client> stable(List<Client> clients) {
        clients.forEach(Client::join);
        pass(ClassicLimits.INITIAL_DELAY_MILLIS);
        clients.forEach(Client::joined);
        clients.get(0).assign(clients);
        clients.forEach(Client::sync);
        return clients;
    }

    /** One request, as the shard takes it. */
    interface Call {
        ClassicDecision on(ClassicShard shard, Ticket ticket, long nowMillis);
    }

    Ticket send(Call call) {
        var ticket = new Ticket(++tickets);
        keep(call.on(shard, ticket, nowMillis));
        return ticket;
    }

    @Nullable
    ClassicAnswer answer(Ticket ticket) {
        return answers.get(ticket);
    }

    ClassicAnswer ask(Call call) {
        return Objects.requireNonNull(answer(send(call)), "no answer");
    }

    List<ClassicError> leave(ClassicIdentity... leaving) {
        return ((Left) ask((on, ticket, now) -> on.onLeave(GROUP, List.of(leaving), ticket, now))).outcomes();
    }

    UUID random() {
        return new UUID(0, tickets);
    }

    /** Time passes with ticks, and with heartbeats of those clients. */
    void pass(long millis, Client... beating) {
        for (long left = millis; left > 0; left -= TICK_MILLIS) {
            nowMillis += TICK_MILLIS;
            Stream.of(beating).forEach(Client::heartbeat);
            shard.onTick(nowMillis).forEach(this::keep);
        }
    }

    void standStill(long millis) {
        nowMillis += millis;
    }

    void failOver() {
        shard = table.restore(nowMillis);
    }

    void failOver(TopicShape topic) {
        shard = table.withoutCatalog(nowMillis);
        keep(shard.shard().onCatalog(List.of(topic)));
    }

    long now() {
        return nowMillis;
    }

    /** A second passes for the holds, and the leaders find no record left for these questions. */
    void tickHolds(Predicate<FenceQuestion> drained) {
        tickHoldsAnswering(question -> new FenceQuestion.Answer(drained.test(question), false, 0, 0));
    }

    void tickHoldsAnswering(Function<FenceQuestion, FenceQuestion.Answer> leaders) {
        nowMillis += 1_000;
        Set<FenceQuestion> questions = new HashSet<>();
        keep(shard.onHoldTick(nowMillis, questions));
        keep(shard.onAnswers(questions.stream().collect(Collectors.toMap(question -> question, leaders))));
    }

    /** A second passes for the holds, and no leader answers. */
    void tickHoldsUnanswered() {
        nowMillis += 1_000;
        keep(shard.onHoldTick(nowMillis, new HashSet<>()));
    }

    GroupDecision keep(GroupDecision decision) {
        table.apply(decision.rows());
        return decision;
    }

    private void keep(ClassicDecision decision) {
        table.apply(decision.rows());
        notes.addAll(decision.notes());
        decision.answers()
                .forEach((ticket, answer) ->
                        assertThat(answers.put(ticket, answer)).isNull());
    }

    GroupDescription group() {
        return Objects.requireNonNull(shard.shard().describe(GROUP));
    }

    ClassicDescription classic() {
        return Objects.requireNonNull(group().classic());
    }

    List<String> members() {
        return classic().members().stream()
                .map(ClassicDescription.Member::clientId)
                .toList();
    }

    /** A member of the coordinator's own protocol. */
    static JoinRequest ownJoin(String member) {
        return new JoinRequest(
                GROUP,
                "",
                "",
                new MemberOrigin("own", "host", SESSION_MILLIS, ""),
                TopicSubscription.toTopics(List.of(ORDERS.name())),
                new MemberId(member));
    }

    static OpaqueBytes bytes(String text) {
        return OpaqueBytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /** As Kafka's own consumer writes it. */
    static OpaqueBytes subscription(String... topics) {
        return whole(org.apache.kafka.clients.consumer.internals.ConsumerProtocol.serializeSubscription(
                new ConsumerPartitionAssignor.Subscription(List.of(topics))));
    }

    static OpaqueBytes assignment(TopicPartition... partitions) {
        return whole(org.apache.kafka.clients.consumer.internals.ConsumerProtocol.serializeAssignment(
                new ConsumerPartitionAssignor.Assignment(List.of(partitions))));
    }

    private static OpaqueBytes whole(ByteBuffer buffer) {
        byte[] all = new byte[buffer.remaining()];
        buffer.get(all);
        return OpaqueBytes.wrap(all);
    }
}
