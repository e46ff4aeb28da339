package io.thalweg.broker.transaction.coordinator;

import static io.thalweg.broker.transaction.coordinator.ScriptedShard.A;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A forced recovery may choose a replica that has copied the newest decisions, but not all rows of the snapshot. */
final class IncompleteSnapshotTest {
    private final ScriptedShard coordinator = new ScriptedShard();

    @ParameterizedTest
    @ValueSource(bytes = {8, 9})
    void shouldAbortATransactionWhoseRowsAreIncomplete(byte missingKind) {
        TransactionRef open = coordinator.init();
        coordinator.write(open, A);
        coordinator.host.table.keySet().removeIf(key -> key[0] == missingKind);

        coordinator.failOver(77, 1);

        assertThat(coordinator.enlist(Enlistment.Kind.OPEN, open, A)).isEqualTo(new EnlistResponse.Ended(false));
        assertThat(coordinator.host.table.keySet()).noneMatch(key -> key[0] > RowKind.TRANSACTIONAL_ID.code);
        TransactionRef next = coordinator.init();
        assertThat(coordinator.write(next, A)).isEqualTo(new EnlistResponse.Added(next.number()));
    }
}
