package io.thalweg.broker.transaction.coordinator;

import static io.thalweg.broker.transaction.TransactionError.ABORTED;
import static io.thalweg.broker.transaction.TransactionError.CONCURRENT;
import static io.thalweg.broker.transaction.TransactionError.COORDINATOR_UNAVAILABLE;
import static io.thalweg.broker.transaction.TransactionError.FENCED;
import static io.thalweg.broker.transaction.TransactionError.INVALID_TIMEOUT;
import static io.thalweg.broker.transaction.TransactionError.UNKNOWN_PRODUCER;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.KAFKA_V2;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.NATIVE;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.A;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.B;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.ID;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.INDEX;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.TIMEOUT_MILLIS;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.USER;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.error;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.kafka;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.marker;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment.Kind;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.broker.transaction.coordinator.EndRequest.Protocol;
import io.thalweg.broker.transaction.coordinator.ScriptedHost.SentMarker;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InitProtocolTest {
    private final ScriptedShard coordinator = new ScriptedShard();

    @Test
    void shouldGiveANewIdEpochZeroWhenItsRowIsCommitted() {
        Response<TransactionRef> response = coordinator.sendInit(ID, null);
        assertThat(response.isPending()).isTrue();

        coordinator.host.commitAll();

        assertThat(response.result()).isEqualTo(new TransactionRef(100, 0, TransactionNumbers.first(INDEX)));
    }

    @Test
    void shouldFenceTheEarlierProducer() {
        TransactionRef zombie = coordinator.init();
        coordinator.write(zombie, A);

        TransactionRef next = coordinator.init();

        assertThat(next).isEqualTo(new TransactionRef(zombie.producerId(), 1, zombie.number() + 1));
        assertThat(error(coordinator.write(zombie, B))).isEqualTo(FENCED);
        assertThat(coordinator.addPartitions(zombie, B).error()).isEqualTo(FENCED);
        assertThat(coordinator.init(ID, zombie).error()).isEqualTo(FENCED);
        for (Protocol protocol : Protocol.values()) {
            assertThat(coordinator.end(protocol, zombie, true).error()).isEqualTo(FENCED);
            assertThat(coordinator.end(protocol, zombie, false).error()).isEqualTo(FENCED);
        }
    }

    @Test
    void shouldRespondOnlyWhenEarlierTransactionsHaveTheirMarkers() {
        TransactionRef first = coordinator.init();
        coordinator.write(first, A);
        TransactionRef second = coordinator.end(NATIVE, first, true).result();
        coordinator.write(second, B);

        Response<TransactionRef> response = coordinator.committed(coordinator.sendInit(ID, null));

        assertThat(coordinator.host.markers)
                .extracting(SentMarker::marker)
                .containsExactly(marker(first, true), marker(second, false));
        coordinator.host.markers.removeLast().result().accept(true);
        assertThat(response.isPending()).isTrue();
        coordinator.host.storeMarkers();
        assertThat(response.result().producerEpoch()).isEqualTo(2);
    }

    @Test
    void shouldStopWaitingForAnOfflinePartition() {
        TransactionRef first = coordinator.init();
        coordinator.write(first, A);
        Response<TransactionRef> response = coordinator.committed(coordinator.sendInit(ID, first));

        coordinator.pass(MarkerWaits.MAX_WAIT_MILLIS - 1);
        assertThat(response.isPending()).isTrue();
        coordinator.pass(1);

        assertThat(response.error()).isEqualTo(CONCURRENT);
        assertThat(coordinator.init(ID, first).result().producerEpoch()).isEqualTo(1);
    }

    @Test
    void shouldNotAbortForALateDuplicate() {
        TransactionRef first = coordinator.init();
        TransactionRef second = coordinator.init(ID, first).result();
        coordinator.write(second, A);
        coordinator.failOver();

        assertThat(coordinator.init(ID, first).result()).isEqualTo(second);
        assertThat(coordinator.describe().state()).isEqualTo(TransactionState.OPEN);
    }

    @Test
    void shouldLetAProducerContinueAfterItsTimeout() {
        TransactionRef first = coordinator.init();
        coordinator.write(first, A);
        coordinator.pass(TIMEOUT_MILLIS);
        coordinator.failOver();

        TransactionRef next = coordinator.init(ID, first).result();

        assertThat(coordinator.write(next, A)).isEqualTo(new EnlistResponse.Added(next.number()));
    }

    /** As franz-go does. */
    @Test
    void shouldLetAProducerContinueAfterAnUnconfirmedEnd() {
        TransactionRef first = coordinator.init();
        coordinator.write(first, A);
        coordinator.end(KAFKA_V2, first, true);

        assertThat(coordinator.init(ID, kafka(first)).result().producerEpoch()).isEqualTo(2);
    }

    @Test
    void shouldGiveAnExpiredIdANewProducerId() {
        TransactionRef first = coordinator.init();
        coordinator.pass(TransactionLimits.IDLE_MILLIS);

        assertThat(error(coordinator.write(first, A))).isEqualTo(UNKNOWN_PRODUCER);
        assertThat(coordinator.end(NATIVE, first, true).error()).isEqualTo(UNKNOWN_PRODUCER);
        TransactionRef next = coordinator.init(ID, first).result();
        assertThat(next.producerId()).isNotEqualTo(first.producerId());
        assertThat(coordinator.init(ID, first).result()).isEqualTo(next);
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, TransactionLimits.DEFAULT_MAX_TIMEOUT_MILLIS + 1})
    void shouldRefuseATimeoutOutOfRange(int timeoutMillis) {
        var response = new Response<TransactionRef>();

        coordinator.shard().init(new InitRequest(ID, timeoutMillis, null, USER, Connections.NONE), response);

        assertThat(response.error()).isEqualTo(INVALID_TIMEOUT);
        assertThat(response.message()).contains("transaction.max.timeout.ms", "3600000");
        assertThat(coordinator.host.writes).isZero();
    }

    @Test
    void shouldChangeNothingWithoutAProducerId() {
        coordinator.host.hasProducerIds = false;

        assertThat(coordinator.init(ID, null).error()).isEqualTo(COORDINATOR_UNAVAILABLE);
        assertThat(coordinator.shard().describe(ID)).isNull();
    }

    /** KAFKA-20090: an id was stuck after a timeout at its last epoch. */
    @ParameterizedTest
    @ValueSource(strings = {"init", "end", "timeout and init", "timeout and abort"})
    void shouldContinueWithANewProducerIdAfterTheLastEpoch(String way) {
        var limited = new ScriptedShard(TransactionLimits.DEFAULT.withMaxEpoch(1));
        limited.init();
        TransactionRef last = limited.init();
        limited.write(last, A);
        if (way.startsWith("timeout")) {
            limited.pass(TIMEOUT_MILLIS);
        }
        Supplier<Response<TransactionRef>> request =
                () -> way.endsWith("init") ? limited.init(ID, last) : limited.end(KAFKA_V2, last, way.equals("end"));

        TransactionRef next = request.get().result();
        limited.failOver();

        assertThat(next.producerId()).isNotEqualTo(last.producerId());
        assertThat(next.producerEpoch()).isZero();
        assertThat(limited.host.markers)
                .extracting(SentMarker::marker)
                .containsExactly(marker(last, way.equals("end")));
        assertThat(request.get().result()).as("the repetition").isEqualTo(next);
        assertThat(error(limited.write(last, B))).isEqualTo(UNKNOWN_PRODUCER);
        assertThat(limited.write(next, A)).isEqualTo(new EnlistResponse.Added(next.number()));
    }

    @Test
    void shouldRetireProducerIdsAfterARecovery() {
        TransactionRef stored = coordinator.init();
        coordinator.write(stored, A);
        var lost = new TransactionRef(stored.producerId(), 5, stored.number() + 5);

        coordinator.failOver(77, 1);

        assertThat(coordinator.host.markers).extracting(SentMarker::marker).containsExactly(marker(stored, false));
        assertThat(error(coordinator.write(lost, A))).isEqualTo(ABORTED);
        assertThat(coordinator.enlist(Kind.OPEN, lost, A)).isEqualTo(new EnlistResponse.Ended(false));
        TransactionRef next = coordinator.init(ID, lost).result();
        assertThat(next.producerId()).isNotEqualTo(stored.producerId());

        coordinator.failOver(77, 1);
        assertThat(coordinator.write(next, A)).isEqualTo(new EnlistResponse.Added(next.number()));
    }
}
