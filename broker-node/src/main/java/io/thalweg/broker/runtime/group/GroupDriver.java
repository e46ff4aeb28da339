package io.thalweg.broker.runtime.group;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.GroupRejection;
import io.thalweg.broker.group.GroupShard;
import io.thalweg.broker.group.JoinRequest;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.RemovedMember;
import io.thalweg.broker.group.classic.ClassicAnswer;
import io.thalweg.broker.group.classic.ClassicDecision;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.group.classic.Ticket;
import io.thalweg.broker.runtime.coordinator.OpenRequest;
import io.thalweg.broker.runtime.coordinator.Shard;
import io.thalweg.broker.runtime.coordinator.Term;
import io.thalweg.broker.runtime.group.memory.CoordinatorMemory;
import io.thalweg.broker.runtime.group.memory.StateKind;
import io.thalweg.broker.share.coordinator.ShareShard;
import io.thalweg.broker.transaction.coordinator.TransactionShard;
import io.thalweg.metadata.model.TopicId;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The consumer groups of one term: the pure shard, the members' streams, and the waiting classic requests. */
final class GroupDriver implements Shard {
    private static final int MAX_WAITING_LISTS = 256;

    private final Term term;
    private final ClassicShard classic;
    private final CoordinatorMemory memory;
    private final Consumer<RemovedMember> onRemoved;
    private final MemberStreams streams = new MemberStreams();
    /** Requests behind an append, and up to one join and one sync of each member. */
    private final Map<Ticket, GroupListener<ClassicAnswer>> waiting = new HashMap<>();

    private long tickets;
    private int waitingLists;

    /** @param onRemoved is told of a member whose removal has just been submitted */
    GroupDriver(Term term, ClassicShard classic, CoordinatorMemory memory, Consumer<RemovedMember> onRemoved) {
        this.term = term;
        this.classic = classic;
        this.memory = memory;
        this.onRemoved = onRemoved;
    }

    @Override
    public boolean owns(byte[] key) {
        return !TransactionShard.owns(key) && !ShareShard.owns(key);
    }

    @Override
    public void restore(byte[] key, byte[] value) {
        classic.restore(key, value, now());
    }

    @Override
    public void start() {
        shard().start(now());
    }

    @Override
    public void onTopics(List<TopicShape> topics, Set<TopicId> deleted) {
        if (!deleted.isEmpty()) {
            submit(shard().onTopicsDeleted(deleted), term::submit);
        }
        submit(shard().onCatalog(topics, memory.pool(StateKind.GROUPS)), term::submit);
    }

    @Override
    public void onTick() {
        submit(shard().onTick(now()), term::submit);
        classic.onTick(now()).forEach(this::answer);
    }

    @Override
    public boolean needsNextTick() {
        return classic.needsNextTick();
    }

    @Override
    public void stop() {
        var refusal = new GroupRefusal.NotCoordinator(term.partition());
        refuse(List.copyOf(waiting.keySet()), refusal);
        streams.endAll(refusal);
    }

    GroupShard shard() {
        return classic.shard();
    }

    long now() {
        return term.nowMillis();
    }

    GroupAdmission admission(GroupId group, ListenerReply<?> reply) {
        return new GroupAdmission(term, classic, memory, group, reply);
    }

    /** Sends the result when the decision is committed, or sends its rejection. */
    <T> void respond(ListenerReply<T> reply, GroupDecision decision, T result) {
        GroupRejection rejection = decision.rejection();
        if (rejection == null) {
            submit(decision, change -> reply.respond(change, result));
        } else {
            reply.reject(Decision.NONE, new GroupRefusal.ByGroup(rejection));
        }
    }

    /** Closes a request that came on a member's stream. The decision's effects are its only response. */
    void respondOnStream(ListenerReply<?> reply, GroupDecision decision, Consumer<GroupRefusal> refused) {
        reply.request().close();
        OpenRequest request = term.open(failure -> refused.accept(GroupRefusal.of(failure)));
        respond(new ListenerReply<>(request, GroupListener.of(done -> {}, refused)), decision, true);
    }

    void join(ListenerReply<?> reply, JoinRequest join, MemberConnection connection, MemberStream stream) {
        GroupDecision decision = shard().onJoin(join, connection, now());
        streams.add(connection, stream);
        respondOnStream(reply, decision, refusal -> streams.end(connection, refusal));
    }

    void forget(MemberConnection connection) {
        streams.forget(connection);
    }

    /** Monitors ask repeatedly, so only a few such copies of the groups may wait for a commit. */
    void describeAll(
            OpenRequest request,
            Predicate<GroupId> wanted,
            int limit,
            Consumer<Optional<List<GroupDescription>>> listener) {
        if (waitingLists >= MAX_WAITING_LISTS) {
            request.close();
            listener.accept(Optional.empty());
        } else {
            List<GroupDescription> groups = shard().describeAll(wanted, limit);
            request.respond(Decision.NONE, () -> listener.accept(Optional.of(groups)));
            waitingLists++;
            term.afterPending(() -> waitingLists--);
        }
    }

    /** Runs a request of a classic member, which this or a later decision answers. */
    void classic(ListenerReply<ClassicAnswer> reply, ClassicRequests.Call call) {
        var ticket = new Ticket(++tickets);
        ClassicDecision decision = call.on(classic, ticket, now());
        reply.request().close();
        waiting.put(ticket, reply.listener());
        answer(decision);
    }

    /** Removes a member of any protocol, or returns why not. {@code withResult} adds rows to the same batch. */
    @Nullable
    GroupRejection remove(GroupId group, MemberId member, UnaryOperator<List<Row>> withResult) {
        GroupRejection rejection = classic.checkRemove(group, member);
        if (rejection == null) {
            ClassicDecision made = classic.onRemove(group, member, now());
            answer(new ClassicDecision(withResult.apply(made.rows()), made.answers(), made.effects(), made.notes()));
        }
        return rejection;
    }

    void answer(ClassicDecision decision) {
        if (decision.isEmpty()) {
            return;
        }
        OpenRequest request = term.open(failure -> refuse(decision.answers().keySet(), GroupRefusal.of(failure)));
        Runnable answers = () -> decision.answers().forEach((ticket, answer) -> finish(ticket, to -> to.done(answer)));
        submit(
                new GroupDecision(decision.rows(), decision.effects(), decision.notes(), null),
                change -> request.respond(change, answers));
    }

    private void refuse(Collection<Ticket> refused, GroupRefusal refusal) {
        refused.forEach(ticket -> finish(ticket, to -> to.refused(refusal)));
    }

    private void finish(Ticket ticket, Consumer<GroupListener<ClassicAnswer>> outcome) {
        Optional.ofNullable(waiting.remove(ticket)).ifPresent(outcome);
    }

    private void submit(GroupDecision decision, Consumer<Decision> to) {
        to.accept(new Decision(decision.rows(), () -> {
            decision.notes().forEach(term::note);
            decision.effects().forEach(effect -> effect.dispatch(streams));
        }));
        decision.removedMembers().forEach(onRemoved);
    }
}
