package io.thalweg.broker.transaction.coordinator;

import static io.thalweg.broker.transaction.TransactionError.ABORTED;
import static io.thalweg.broker.transaction.TransactionError.FENCED;
import static io.thalweg.broker.transaction.TransactionError.INVALID_STATE;
import static io.thalweg.broker.transaction.TransactionError.STALE_CONNECTION;
import static io.thalweg.broker.transaction.TransactionError.WRONG_USER;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.KAFKA_V1;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.KAFKA_V2;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.NATIVE;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.A;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.B;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.ID;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.TIMEOUT_MILLIS;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.error;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.kafka;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.marker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.coordinator.EndRequest.Protocol;
import io.thalweg.broker.transaction.coordinator.ScriptedHost.SentMarker;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class EndProtocolTest {
    private final ScriptedShard coordinator = new ScriptedShard();
    private final TransactionRef first = coordinator.init();

    @Test
    void shouldRespondAndSendMarkersOnlyWhenTheOutcomeIsCommitted() {
        coordinator.write(first, A);
        coordinator.write(first, B);

        Response<TransactionRef> response = coordinator.sendEnd(ID, NATIVE, first, true);
        assertThat(response.isPending()).isTrue();
        assertThat(coordinator.host.markers).isEmpty();
        coordinator.host.commitAll();

        assertThat(response.result()).isEqualTo(new TransactionRef(first.producerId(), 1, first.number() + 1));
        assertThat(coordinator.host.markers)
                .extracting(SentMarker::participant, SentMarker::marker)
                .containsExactly(tuple(A, marker(first, true)), tuple(B, marker(first, true)));
    }

    @Test
    void shouldWriteTwiceForATransactionAndLeaveOnlyTheId() {
        TransactionRef ref = first;
        int before = coordinator.host.writes;

        for (int count = 0; count < 100; count++) {
            ref = coordinator.transact(ID, ref);
        }

        assertThat(coordinator.host.writes - before).isEqualTo(200);
        coordinator.pass(1);
        assertThat(coordinator.host.table).hasSize(1);
    }

    /** Redpanda #6018: participants were only in memory, and half a transaction was committed. */
    @Test
    void shouldMarkAllParticipantsAcrossFailovers() {
        coordinator.write(first, A);
        coordinator.failOver();
        coordinator.write(first, B);
        coordinator.end(NATIVE, first, true);
        coordinator.host.markers.remove().result().accept(true);

        coordinator.failOver();

        assertThat(coordinator.host.markers)
                .extracting(SentMarker::participant, SentMarker::marker)
                .containsExactly(tuple(A, marker(first, true)), tuple(B, marker(first, true)));
    }

    @Test
    void shouldRepeatAMarkerWithBackOffUntilItIsStored() {
        coordinator.write(first, A);
        coordinator.end(NATIVE, first, true);

        int attempts = 0;
        for (int tick = 0; tick < 600; tick++) {
            attempts += coordinator.host.respondToMarkers(false).size();
            assertThat(coordinator.shard().needsNextTick()).isTrue();
            coordinator.pass(100);
        }

        assertThat(attempts).as("in a minute").isBetween(60, 66);
        assertThat(coordinator.host.notes).singleElement().asString().contains("billing", A.toString());
        assertThat(coordinator.describe().state()).isEqualTo(TransactionState.COMMITTING);
        assertThat(coordinator.describe().partitions()).containsExactly(A);
        coordinator.pass(MarkerDelivery.BACKOFF_MILLIS.max());
        coordinator.host.storeMarkers();
        assertThat(coordinator.describe().state()).isEqualTo(TransactionState.COMMITTED);
        assertThat(coordinator.shard().needsNextTick()).isFalse();
    }

    /** KAFKA-17754 in version 2. */
    @ParameterizedTest
    @EnumSource(Protocol.class)
    void shouldNotEndTheNextTransactionForALateEnd(Protocol protocol) {
        coordinator.write(first, A);
        TransactionRef second = coordinator.end(KAFKA_V2, first, true).result();
        coordinator.write(second, A);
        coordinator.failOver();

        assertThat(coordinator.end(protocol, first, true).result()).isEqualTo(second);
        assertThat(coordinator.end(protocol, first, false).error()).isEqualTo(INVALID_STATE);
        assertThat(coordinator.describe().state()).isEqualTo(TransactionState.OPEN);
    }

    /** KAFKA-17754 in version 1. */
    @Test
    void shouldDropALateRequestOfAnAbandonedConnection() {
        coordinator.addPartitions(first, A);
        coordinator.connection = 11;
        coordinator.end(KAFKA_V1, first, true);
        coordinator.host.storeMarkers();
        coordinator.addPartitions(first, A);

        coordinator.connection = 10;

        assertThat(coordinator.end(KAFKA_V1, first, true).error()).isEqualTo(STALE_CONNECTION);
        assertThat(coordinator.addPartitions(first, B).error()).isEqualTo(STALE_CONNECTION);
        assertThat(coordinator.describe().partitions()).containsExactly(A);
        assertThat(coordinator.describe().state()).isEqualTo(TransactionState.OPEN);
    }

    @Test
    void shouldTrustOnlyConnectionsOfItsTermOrOfAnInit() {
        coordinator.addPartitions(first, A);
        coordinator.failOver(0, 20);

        assertThat(coordinator.end(KAFKA_V1, first, true).error()).isEqualTo(STALE_CONNECTION);
        assertThat(coordinator.addPartitions(coordinator.init(), A).result()).isTrue();
    }

    @Test
    void shouldKeepTheEpochOfAVersionOneTransaction() {
        coordinator.addPartitions(first, A);
        coordinator.failOver();

        TransactionRef next = coordinator.end(KAFKA_V1, first, true).result();

        assertThat(next).isEqualTo(new TransactionRef(first.producerId(), 0, first.number() + 1));
        assertThat(coordinator.end(KAFKA_V1, first, true).result()).isEqualTo(next);
        assertThat(coordinator.end(KAFKA_V1, first, false).error()).isEqualTo(INVALID_STATE);
    }

    /** FLINK-40689: a new process commits with the saved pair and an old request version, also twice. */
    @Test
    void shouldRaiseTheEpochWhenAnOldRequestEndsAVersionTwoTransaction() {
        coordinator.write(kafka(first), A);
        coordinator.failOver();

        TransactionRef next = coordinator.end(KAFKA_V1, first, true).result();

        assertThat(next.producerEpoch()).isEqualTo(1);
        assertThat(coordinator.end(KAFKA_V1, first, true).result()).isEqualTo(next);
    }

    @Test
    void shouldFollowTheProtocolWhenNothingIsOpen() {
        assertThat(coordinator.end(KAFKA_V1, first, true).error()).isEqualTo(INVALID_STATE);
        assertThat(coordinator.end(KAFKA_V2, first, true).error()).isEqualTo(INVALID_STATE);
        assertThat(coordinator.end(KAFKA_V1, first, false).result()).isEqualTo(first);
        TransactionRef second = coordinator.end(KAFKA_V2, first, false).result();
        assertThat(second.producerEpoch()).isEqualTo(1);
        assertThat(coordinator.end(NATIVE, second, true).result().producerEpoch())
                .isEqualTo(2);
        assertThat(coordinator.host.markers).isEmpty();
    }

    /** A newer coordinator may have an open transaction, or may have committed this one. */
    @Test
    void shouldNotRespondFromMemoryAlone() {
        coordinator.addPartitions(first, A);
        coordinator.end(KAFKA_V1, first, true);
        var future = new TransactionRef(first.producerId(), 7, first.number() + 7);

        List<Response<TransactionRef>> responses = List.of(
                coordinator.sendEnd(ID, KAFKA_V1, first, true),
                coordinator.sendEnd(ID, NATIVE, future, true),
                coordinator.sendEnd(TransactionalId.named("unknown"), NATIVE, future, true));

        assertThat(responses).allMatch(Response::isPending);
    }

    @Test
    void shouldAbortAfterTheTimeoutAndTakeTheEpoch() {
        coordinator.write(first, A);
        coordinator.pass(TIMEOUT_MILLIS - 1);
        assertThat(coordinator.host.markers).isEmpty();

        coordinator.pass(1);

        assertThat(coordinator.host.markers).extracting(SentMarker::marker).containsExactly(marker(first, false));
        assertThat(error(coordinator.write(first, B))).isEqualTo(ABORTED);
        assertThat(coordinator.end(NATIVE, first, true).error()).isEqualTo(ABORTED);
        assertThat(coordinator.end(KAFKA_V1, first, false).error()).isEqualTo(ABORTED);
        assertThat(error(coordinator.write(coordinator.describe().current(), B)))
                .as("a guessed epoch")
                .isEqualTo(FENCED);
        TransactionRef next = coordinator.end(KAFKA_V2, first, false).result();
        assertThat(coordinator.write(next, B)).isEqualTo(new EnlistResponse.Added(next.number()));
    }

    @Test
    void shouldAbortOnlyTheTransactionThatAnOperatorNames() {
        coordinator.write(first, A);
        var other = new Response<Boolean>();
        var named = new Response<Boolean>();

        coordinator.shard().abort(ID, first.number() + 1, other);
        coordinator.shard().abort(ID, first.number(), named);
        coordinator.host.commitAll();

        assertThat(other.result()).isFalse();
        assertThat(named.result()).isTrue();
        assertThat(coordinator.end(NATIVE, first, true).error()).isEqualTo(ABORTED);
    }

    @Test
    void shouldTellARemovedMemberItsLastOutcomeButGiveItNoEpoch() {
        TransactionalId id = TransactionalId.ofMember("group", "member");
        TransactionRef committed = coordinator.init(id, null).result();
        TransactionRef open = coordinator.transact(id, committed);
        coordinator.write(open, A);

        coordinator.shard().onMemberRemoved(id);
        coordinator.host.commitAll();
        coordinator.failOver();

        assertThat(coordinator.host.storeMarkers())
                .extracting(SentMarker::marker)
                .contains(marker(open, false));
        assertThat(coordinator.shard().memberIds()).isEmpty();
        assertThat(coordinator
                        .committed(coordinator.sendEnd(id, NATIVE, committed, true))
                        .result())
                .isEqualTo(open);
        assertThat(coordinator
                        .committed(coordinator.sendEnd(id, NATIVE, open, false))
                        .error())
                .isEqualTo(ABORTED);
        coordinator.pass(IdTable.DISOWNED_MILLIS);
        assertThat(coordinator.shard().describe(id)).isNull();
    }

    @Test
    void shouldLetOnlyItsUserEndTheTransactionOfAMember() {
        TransactionalId id = TransactionalId.ofMember("group", "member");
        TransactionRef ref = coordinator.init(id, null).result();
        var response = new Response<TransactionRef>();

        coordinator.shard().end(new EndRequest(id, ref, true, NATIVE, "bob", Connections.NONE), response);

        assertThat(coordinator.committed(response).error()).isEqualTo(WRONG_USER);
    }
}
