package io.thalweg.broker.transaction.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.TransactionFixtures;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.OpenTransaction;
import io.thalweg.broker.transaction.TransactionError;
import io.thalweg.broker.transaction.TransactionNumbers;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class TransactionGateTest {
    private static final long PRODUCER = 5;
    private static final EnlistResponse UNAVAILABLE =
            new EnlistResponse.Refused(TransactionError.COORDINATOR_UNAVAILABLE, "no coordinator");

    private final List<Enlistment> requests = new ArrayList<>();
    private final List<Consumer<EnlistResponse>> responders = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private long lastEnded;

    private final TransactionGate gate =
            new TransactionGate(new PartitionId(new TopicId(new UUID(1, 2)), 0), new TransactionGate.Host() {
                @Override
                public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
                    requests.add(enlistment);
                    responders.add(responses);
                }

                @Override
                public long lastEndedNumber(long producerId) {
                    return lastEnded;
                }

                @Override
                public void appendMarker(TransactionMarker marker) {
                    events.add((marker.committed() ? "commit " : "abort ") + marker.number());
                }
            });

    @Test
    void shouldAppendWhenAcceptedAndConfirmWhenAdded() {
        write("a");
        write("b");
        assertThat(events).isEmpty();

        respond(new EnlistResponse.Accepted(7));
        write("c");
        assertThat(events).containsExactly("a in 7", "b in 7", "c in 7");

        events.clear();
        respond(new EnlistResponse.Added(7));
        write("d");
        assertThat(events).containsExactly("a confirmed", "b confirmed", "c confirmed", "d in 7", "d confirmed");
        assertThat(requests).hasSize(1);
        assertThat(gate.needsNextTick()).isFalse();
    }

    @Test
    void shouldAskAgainAfterAMarkerAndForAnotherUser() {
        write("a");
        respond(new EnlistResponse.Added(7));
        gate.onWrite(new Write("b", "mallory"), 0);
        respond(new EnlistResponse.Refused(TransactionError.WRONG_USER, ""));
        gate.onMarker(new TransactionMarker(PRODUCER, 6, true), 0);
        assertThat(gate.isInTransaction(PRODUCER, 0)).isTrue();

        gate.onMarker(new TransactionMarker(PRODUCER, 7, true), 0);
        write("c");
        respond(new EnlistResponse.Added(8));

        assertThat(events).containsExactly("a in 7", "a confirmed", "b WRONG_USER", "c in 8", "c confirmed");
    }

    @Test
    void shouldNotKeepANumberWhoseMarkerOvertookTheResponse() {
        write("a");
        gate.onMarker(new TransactionMarker(PRODUCER, 7, false), 0);
        lastEnded = 7;
        respond(new EnlistResponse.Added(7));

        write("b");
        respond(new EnlistResponse.Refused(TransactionError.ABORTED, ""));

        assertThat(events).endsWith("b ABORTED");
    }

    @Test
    void shouldNeverConfirmABatchThatWasAppendedUnderAnotherNumber() {
        write("a");
        respond(new EnlistResponse.Accepted(7));
        respond(UNAVAILABLE);
        gate.onTick(List.of(), 50);

        respond(new EnlistResponse.Added(8));

        assertThat(events).containsExactly("a in 7", "a unknown");
    }

    @Test
    void shouldRetryForAWhileAndThenRefuseRetriably() {
        write("a");
        respond(UNAVAILABLE);
        gate.onTick(List.of(), 50);
        gate.onTick(List.of(), 100);
        assertThat(requests).hasSize(2);

        gate.onTick(List.of(), TransactionGate.MAX_HOLD_MILLIS);
        respond(new EnlistResponse.Added(7));

        assertThat(events).containsExactly("a COORDINATOR_UNAVAILABLE");
    }

    @Test
    void shouldBoundTheBatchesThatWaitAndRespondToAllWhenClosed() {
        for (int count = 0; count <= TransactionGate.MAX_HELD; count++) {
            write("a");
        }
        assertThat(events).containsExactly("a COORDINATOR_UNAVAILABLE");

        gate.close();

        assertThat(events).hasSize(TransactionGate.MAX_HELD + 1);
    }

    @Test
    void shouldForgetAProducerWhoseMarkerNeverComes() {
        write("a");
        respond(new EnlistResponse.Added(7));

        gate.onTick(List.of(), TransactionGate.IDLE_MILLIS);

        assertThat(gate.isInTransaction(PRODUCER, 0)).isFalse();
    }

    @Test
    void shouldAskAboutAnInheritedTransactionUntilItHasEnded() {
        long number = TransactionNumbers.first(3);
        List<OpenTransaction> open = List.of(new OpenTransaction(PRODUCER, 0, number, 0, 1, 0));
        gate.onTick(open, 0);
        gate.onTick(open, OpenTransactionWatch.SOON_MILLIS);
        respond(new EnlistResponse.Added(number));
        gate.onTick(open, OpenTransactionWatch.PERIOD_MILLIS);
        assertThat(requests).map(Enlistment::shard).containsExactly(3);

        gate.onTick(open, 2 * OpenTransactionWatch.PERIOD_MILLIS);
        respond(new EnlistResponse.Ended(false));

        assertThat(events).containsExactly("abort " + number);
    }

    private void write(String name) {
        gate.onWrite(new Write(name, "alice"), 0);
    }

    private void respond(EnlistResponse response) {
        responders.get(responders.size() - 1).accept(response);
    }

    private final class Write implements TransactionGate.Write {
        private final RecordBatch batch = TransactionFixtures.batch(new BatchSeed(1, 2, 0), PRODUCER, 0, 0, "a");
        private final String name;
        private final String user;

        Write(String name, String user) {
            this.name = name;
            this.user = user;
        }

        @Override
        public RecordBatch batch() {
            return batch;
        }

        @Override
        public TransactionalWrite context() {
            return new TransactionalWrite(Enlistment.Kind.ADD, 0, user);
        }

        @Override
        public long deadlineMillis() {
            return 30_000;
        }

        @Override
        public void append() {
            events.add(name + " in " + batch.transactionNumber());
        }

        @Override
        public void confirm() {
            events.add(name + " confirmed");
        }

        @Override
        public void refuse(TransactionError error, String message) {
            events.add(name + " " + error);
        }

        @Override
        public void abandon() {
            events.add(name + " unknown");
        }
    }
}
