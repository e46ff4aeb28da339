package io.thalweg.broker.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.runtime.link.Proposed;
import io.thalweg.broker.runtime.link.UnansweredException;
import io.thalweg.metadata.codec.ReplyCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.ProposeRequest;
import io.thalweg.proto.v1.ProposeResponse;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class ProposerTest {

    private static final Command COMMAND = new Command.DrainBroker(new BrokerId(1), true);

    private final ScheduledExecutorService executor = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong nanos = new AtomicLong();

    @AfterEach
    void stop() {
        executor.shutdownNow();
    }

    /** Every attempt takes a second of five and is refused like this; the last reason goes on for ever. */
    private RejectionReason outcomeAfter(ErrorReason... reasons) {
        Refusing transport = new Refusing(new ArrayDeque<>(List.of(reasons)), nanos);
        Proposer proposer =
                new Proposer(transport, List.of(new Endpoint("h", 1)), executor, nanos::get, () -> new Random(1));
        return proposer.propose(COMMAND, false, 5_000)
                .handle((proposed, problem) -> problem instanceof UnansweredException unanswered
                        ? unanswered.refusal().reason()
                        : null)
                .join();
    }

    @Test
    void shouldSayThatNothingHappenedWhenNoVoterTookTheCommand() {
        assertThat(outcomeAfter(
                        ErrorReason.ERROR_REASON_BROKER_NOT_READY,
                        ErrorReason.ERROR_REASON_NOT_METADATA_LEADER,
                        ErrorReason.ERROR_REASON_NO_METADATA_QUORUM))
                .isEqualTo(RejectionReason.NO_METADATA_QUORUM);
    }

    @Test
    void shouldNotSayThatNothingHappenedWhenAnAnswerGotLost() {
        assertThat(outcomeAfter(ErrorReason.ERROR_REASON_UNSPECIFIED, ErrorReason.ERROR_REASON_NO_METADATA_QUORUM))
                .isEqualTo(RejectionReason.TIMED_OUT);
    }

    @Test
    void shouldNotSayThatNothingHappenedWhenAVoterDidNotKnow() {
        assertThat(outcomeAfter(ErrorReason.ERROR_REASON_TIMED_OUT, ErrorReason.ERROR_REASON_NO_METADATA_QUORUM))
                .isEqualTo(RejectionReason.TIMED_OUT);
    }

    @Test
    void shouldPassOnAFinalRefusalOnlyIfNoOtherCopyMayBeLogged() {
        assertThat(outcomeAfter(ErrorReason.ERROR_REASON_NOT_METADATA_LEADER, ErrorReason.ERROR_REASON_INVALID_REQUEST))
                .isEqualTo(RejectionReason.INVALID_REQUEST);
        assertThat(outcomeAfter(ErrorReason.ERROR_REASON_TIMED_OUT, ErrorReason.ERROR_REASON_INVALID_REQUEST))
                .isEqualTo(RejectionReason.TIMED_OUT);
    }

    @Test
    void shouldAskTheNextVoterWhileOneIsFrozen() {
        Endpoint frozen = new Endpoint("frozen", 1);
        Endpoint leader = new Endpoint("leader", 2);
        OneFrozen transport = new OneFrozen(frozen);
        Proposer proposer =
                new Proposer(transport, List.of(frozen, leader), executor, System::nanoTime, () -> new Random(1));
        proposer.onLeader(frozen);

        assertThat(proposer.propose(COMMAND, false, 25_000))
                .succeedsWithin(10, TimeUnit.SECONDS)
                .matches(Proposed::duplicated);
        assertThat(transport.asked).containsExactly(frozen, leader);
        proposer.onLeader(leader);
        assertThat(proposer.propose(COMMAND, false, 25_000).join().duplicated()).isFalse();
    }

    /** A voter that takes requests and never answers, beside one that does. */
    private static final class OneFrozen implements MetadataTransport {
        private final Endpoint frozen;
        private final List<Endpoint> asked = new CopyOnWriteArrayList<>();

        OneFrozen(Endpoint frozen) {
            this.frozen = frozen;
        }

        @Override
        public Channel openSession(Endpoint voter, Handler handler) {
            throw new UnsupportedOperationException("a proposer opens no session");
        }

        @Override
        public CompletableFuture<ProposeResponse> propose(Endpoint voter, ProposeRequest request, long timeoutMillis) {
            asked.add(voter);
            return voter.equals(frozen)
                    ? new CompletableFuture<>()
                    : CompletableFuture.completedFuture(ProposeResponse.newBuilder()
                            .setReply(ReplyCodec.toProto(
                                    new CommandReply.Rejected(RejectionReason.BROKER_NOT_FOUND, "answered", Map.of())))
                            .build());
        }
    }

    private record Refusing(Queue<ErrorReason> reasons, AtomicLong nanos) implements MetadataTransport {
        @Override
        public Channel openSession(Endpoint voter, Handler handler) {
            throw new UnsupportedOperationException("a proposer opens no session");
        }

        @Override
        public CompletableFuture<ProposeResponse> propose(Endpoint voter, ProposeRequest request, long timeoutMillis) {
            nanos.addAndGet(1_000_000_000);
            ErrorReason reason = reasons.size() > 1 ? reasons.remove() : reasons.element();
            return CompletableFuture.failedFuture(new VoterRefusal(reason, "refused by the test", Map.of()));
        }
    }
}
