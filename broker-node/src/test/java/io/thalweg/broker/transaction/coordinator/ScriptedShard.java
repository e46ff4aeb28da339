package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.coordinator.EndRequest.Protocol;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A shard on a {@link ScriptedHost}. Methods that begin with "send" leave the decision uncommitted. */
final class ScriptedShard {
    static final int INDEX = 3;
    static final int TIMEOUT_MILLIS = 60_000;
    static final String USER = "alice";
    static final TransactionalId ID = TransactionalId.named("billing");
    static final PartitionId A = partition(0);
    static final PartitionId B = partition(1);

    final ScriptedHost host = new ScriptedHost();
    /** The connection of version 1 requests, and of inits. */
    long connection = 10;

    private final TransactionLimits limits;
    private TransactionShard shard;

    ScriptedShard() {
        this(TransactionLimits.DEFAULT);
    }

    ScriptedShard(TransactionLimits limits) {
        this.limits = limits;
        this.shard = new TransactionShard(INDEX, limits, host);
        shard.start(0, 1);
    }

    static PartitionId partition(int index) {
        return new PartitionId(new TopicId(new UUID(2, 2)), index);
    }

    TransactionShard shard() {
        return shard;
    }

    void failOver() {
        failOver(0, 1);
    }

    void failOver(long recoveryEpoch, long firstConnection) {
        host.endTerm();
        shard = new TransactionShard(INDEX, limits, host);
        host.table.forEach(shard::restore);
        shard.start(recoveryEpoch, firstConnection);
        host.commitAll();
    }

    void pass(long millis) {
        host.nowMillis += millis;
        shard.onTick();
        host.commitAll();
    }

    /** Initializes the usual id, and stores the markers that this causes. */
    TransactionRef init() {
        return init(ID, null).result();
    }

    Response<TransactionRef> init(TransactionalId id, @Nullable TransactionRef previous) {
        Response<TransactionRef> response = committed(sendInit(id, previous));
        host.storeMarkers();
        return response;
    }

    Response<TransactionRef> sendInit(TransactionalId id, @Nullable TransactionRef previous) {
        var response = new Response<TransactionRef>();
        shard.init(new InitRequest(id, TIMEOUT_MILLIS, previous, USER, connection), response);
        return response;
    }

    Response<Boolean> addPartitions(TransactionRef ref, PartitionId... partitions) {
        var response = new Response<Boolean>();
        shard.addPartitions(new AddPartitionsRequest(ID, kafka(ref), List.of(partitions), USER, connection), response);
        return committed(response);
    }

    /** The final response to a first batch. */
    EnlistResponse write(TransactionRef ref, PartitionId partition) {
        return enlist(Enlistment.Kind.ADD, ref, partition);
    }

    EnlistResponse enlist(Enlistment.Kind kind, TransactionRef ref, PartitionId partition) {
        List<EnlistResponse> responses = committed(sendEnlist(kind, ref, partition));
        return responses.get(responses.size() - 1);
    }

    List<EnlistResponse> sendEnlist(Enlistment.Kind kind, TransactionRef ref, PartitionId partition) {
        List<EnlistResponse> responses = new ArrayList<>();
        shard.enlist(
                new Enlistment(kind, INDEX, partition, ref.producerId(), ref.producerEpoch(), ref.number(), USER),
                responses::add);
        return responses;
    }

    Response<TransactionRef> end(Protocol protocol, TransactionRef ref, boolean commit) {
        return committed(sendEnd(ID, protocol, ref, commit));
    }

    Response<TransactionRef> sendEnd(TransactionalId id, Protocol protocol, TransactionRef ref, boolean commit) {
        var response = new Response<TransactionRef>();
        TransactionRef sent = protocol == Protocol.NATIVE ? ref : kafka(ref);
        shard.end(new EndRequest(id, sent, commit, protocol, USER, connection), response);
        return response;
    }

    /** A whole transaction in one partition; returns the next. */
    TransactionRef transact(TransactionalId id, TransactionRef ref) {
        write(ref, A);
        Response<TransactionRef> next = committed(sendEnd(id, Protocol.NATIVE, ref, true));
        host.storeMarkers();
        return next.result();
    }

    TransactionDescription describe() {
        return Objects.requireNonNull(shard.describe(ID));
    }

    <T> T committed(T response) {
        host.commitAll();
        return response;
    }

    static TransactionRef kafka(TransactionRef ref) {
        return new TransactionRef(ref.producerId(), ref.producerEpoch());
    }

    static TransactionMarker marker(TransactionRef ref, boolean committed) {
        return new TransactionMarker(ref.producerId(), ref.number(), committed);
    }

    static @Nullable TransactionError error(EnlistResponse response) {
        return response instanceof EnlistResponse.Refused refused ? refused.error() : null;
    }
}
