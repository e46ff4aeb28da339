package io.thalweg.broker.transaction.coordinator;

import static io.thalweg.broker.transaction.TransactionError.ABORTED;
import static io.thalweg.broker.transaction.TransactionError.CONCURRENT;
import static io.thalweg.broker.transaction.TransactionError.FENCED;
import static io.thalweg.broker.transaction.TransactionError.INVALID_STATE;
import static io.thalweg.broker.transaction.TransactionError.WRONG_USER;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.KAFKA_V1;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.KAFKA_V2;
import static io.thalweg.broker.transaction.coordinator.EndRequest.Protocol.NATIVE;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.A;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.B;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.ID;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.INDEX;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.TIMEOUT_MILLIS;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.error;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.kafka;
import static io.thalweg.broker.transaction.coordinator.ScriptedShard.marker;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.Enlistment.Kind;
import io.thalweg.broker.transaction.coordinator.ScriptedHost.SentMarker;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class EnlistProtocolTest {
    private static final EnlistResponse COMMIT = new EnlistResponse.Ended(true);
    private static final EnlistResponse ABORT = new EnlistResponse.Ended(false);

    private final ScriptedShard coordinator = new ScriptedShard();
    private final TransactionRef first = coordinator.init();
    private final EnlistResponse accepted = new EnlistResponse.Accepted(first.number());
    private final EnlistResponse added = new EnlistResponse.Added(first.number());

    @Test
    void shouldAcceptAtOnceAndAddWhenTheRowIsCommitted() {
        List<EnlistResponse> responses = coordinator.sendEnlist(Kind.ADD, kafka(first), A);
        List<EnlistResponse> repeated = coordinator.sendEnlist(Kind.ADD, kafka(first), A);

        assertThat(responses).containsExactly(accepted);
        assertThat(repeated).containsExactly(accepted);
        coordinator.host.commitAll();
        assertThat(responses).containsExactly(accepted, added);
        assertThat(repeated).containsExactly(accepted, added);
    }

    @Test
    void shouldNotRevealANumberThatAFailoverCouldIssueAgain() {
        coordinator.addPartitions(first, A);
        coordinator.sendEnd(ID, KAFKA_V1, first, true);

        assertThat(coordinator.sendEnlist(Kind.ADD, kafka(first), B)).isEmpty();
    }

    /** KIP-890: a late batch joined the next transaction, or opened one that nobody ended. */
    @Test
    void shouldRefuseALateBatch() {
        coordinator.write(first, A);
        coordinator.write(coordinator.end(KAFKA_V2, first, false).result(), A);

        assertThat(error(coordinator.write(kafka(first), A))).isEqualTo(FENCED);
    }

    @Test
    void shouldVerifyWithoutAWriteAndRefuseAPartitionThatWasNotAdded() {
        assertThat(error(coordinator.enlist(Kind.VERIFY, kafka(first), A))).isEqualTo(INVALID_STATE);
        coordinator.addPartitions(first, A);

        assertThat(coordinator.sendEnlist(Kind.VERIFY, kafka(first), A)).containsExactly(accepted, added);
        assertThat(error(coordinator.enlist(Kind.VERIFY, kafka(first), B))).isEqualTo(INVALID_STATE);
    }

    @Test
    void shouldLetAVersionOneClientWriteOnlyBehindTheLastMarker() {
        coordinator.addPartitions(first, A);
        coordinator.end(KAFKA_V1, first, true);

        Response<Boolean> elsewhere = coordinator.addPartitions(first, B);
        Response<Boolean> again = coordinator.addPartitions(first, A);

        assertThat(elsewhere.result()).isTrue();
        assertThat(again.isPending()).isTrue();
        assertThat(error(coordinator.enlist(Kind.VERIFY, kafka(first), A))).isEqualTo(CONCURRENT);
        coordinator.host.storeMarkers();
        assertThat(again.result()).as("without a further write").isTrue();
    }

    /** Otherwise the batch of the aborted transaction would precede the marker of the committed one. */
    @Test
    void shouldWaitForTheLastMarkerEvenIfTheEpochRisesMeanwhile() {
        coordinator.addPartitions(first, A);
        coordinator.end(KAFKA_V1, first, true);
        Response<Boolean> again = coordinator.addPartitions(first, A);

        coordinator.committed(coordinator.sendInit(ID, null));
        coordinator.host.markers.removeLast().result().accept(true);

        assertThat(again.isPending()).isTrue();
    }

    @Test
    void shouldNotMakeTheNextVersionTwoTransactionWaitForMarkers() {
        coordinator.write(first, A);
        TransactionRef second = coordinator.end(KAFKA_V2, first, true).result();

        assertThat(coordinator.write(second, A)).isEqualTo(new EnlistResponse.Added(second.number()));
    }

    @Test
    void shouldLetOnlyTheUserOfTheInitAdd() {
        List<EnlistResponse> responses = new ArrayList<>();
        var response = new Response<Boolean>();

        coordinator.shard().enlist(new Enlistment(Kind.ADD, INDEX, A, first.producerId(), 0, 0, "bob"), responses::add);
        coordinator.shard().addPartitions(new AddPartitionsRequest(ID, first, List.of(A), "bob", 10), response);
        coordinator.host.commitAll();

        assertThat(responses).extracting(ScriptedShard::error).containsExactly(WRONG_USER);
        assertThat(response.error()).isEqualTo(WRONG_USER);
    }

    @Test
    void shouldRefuseAWrongNumber() {
        var wrong = new TransactionRef(first.producerId(), 0, first.number() + 1);

        assertThat(error(coordinator.write(wrong, A))).isEqualTo(INVALID_STATE);
    }

    @Test
    void shouldAddAParticipantThatAFailoverLostAndThenTimeOut() {
        coordinator.sendEnlist(Kind.ADD, first, A);
        coordinator.failOver();

        assertThat(coordinator.enlist(Kind.OPEN, first, A)).isEqualTo(added);
        coordinator.pass(TIMEOUT_MILLIS);

        assertThat(coordinator.host.markers)
                .extracting(SentMarker::participant, SentMarker::marker)
                .containsExactly(tuple(A, marker(first, false)));
    }

    @Test
    void shouldTellOnlyAListedParticipantToCommitAndOnlyAfterTheCommit() {
        coordinator.write(first, A);
        coordinator.sendEnd(ID, NATIVE, first, true);

        List<EnlistResponse> early = coordinator.sendEnlist(Kind.OPEN, first, A);
        assertThat(early).isEmpty();
        coordinator.host.commitAll();

        assertThat(early).containsExactly(COMMIT);
        assertThat(coordinator.enlist(Kind.OPEN, first, B)).isEqualTo(ABORT);
        assertThat(coordinator.enlist(Kind.ABORT, first, A)).isEqualTo(COMMIT);
    }

    @Test
    void shouldAbortAnUnknownTransactionOnlyAfterAWrite() {
        for (TransactionRef unknown : List.of(
                new TransactionRef(first.producerId(), 1, first.number() + 1),
                new TransactionRef(999, 0, first.number()))) {
            List<EnlistResponse> responses = coordinator.sendEnlist(Kind.OPEN, unknown, A);

            assertThat(responses).isEmpty();
            assertThat(coordinator.committed(responses)).containsExactly(ABORT);
        }
    }

    @Test
    void shouldAbortTheWholeTransactionWhenAnOperatorAbortsItInOnePartition() {
        coordinator.write(first, A);
        coordinator.write(first, B);

        assertThat(coordinator.enlist(Kind.ABORT, first, A)).isEqualTo(ABORT);
        assertThat(coordinator.host.markers).extracting(SentMarker::participant).containsExactly(A, B);
        assertThat(coordinator.end(NATIVE, first, true).error()).isEqualTo(ABORTED);
    }
}
