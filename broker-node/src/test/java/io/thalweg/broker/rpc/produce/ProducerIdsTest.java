package io.thalweg.broker.rpc.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.runtime.link.Proposed;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.ProducerBlock;
import io.thalweg.metadata.model.RestartKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs against the metadata's state machine, over a network that loses, delays and duplicates messages. */
final class ProducerIdsTest {
    private static final BrokerId SELF = new BrokerId(1);

    private record Request(Command command, CompletableFuture<Proposed> response) {}

    private final LaggingMetadata metadata = new LaggingMetadata(1, 1);
    private final List<Request> sent = new ArrayList<>();
    private final ProducerIds ids = new ProducerIds(SELF, (command, served, timeout) -> send(command));
    private boolean linkThrows;

    ProducerIdsTest() {
        openSession();
    }

    @Test
    void shouldIssueIdsAfterALostRequest() {
        CompletableFuture<Long> failed = ids.next();
        timeOut(latest());

        assertThat(failed).isCompletedExceptionally();
        assertIssuesIds();
    }

    @Test
    void shouldUseTheBlockOfALostResponse() {
        long first = metadata.image().counters().nextProducerId();
        ids.next();
        apply(latest());
        timeOut(latest());

        CompletableFuture<Long> retry = ids.next();
        respondToAll();

        assertThat(retry).isCompletedWithValue(first);
    }

    @Test
    void shouldIssueIdsAfterTheLinkHasThrown() {
        linkThrows = true;
        assertThat(ids.next()).isCompletedExceptionally();
        linkThrows = false;

        assertIssuesIds();
    }

    @Test
    void shouldKeepTheNewEpochIfABlockOfThePreviousEpochArrivesLate() {
        ids.next();
        Proposed late = apply(latest());
        registerAgain();
        openSession();

        latest().response().complete(late);

        assertIssuesIds();
    }

    @Test
    void shouldNameTheCauseOfARejection() {
        registerAgain();
        CompletableFuture<Long> rejected = ids.next();
        respondToAll();

        assertThatThrownBy(() -> rejected.getNow(0L)).hasMessageContaining("is not registered with epoch");
    }

    @Test
    void shouldServeConcurrentCallersInOrderWithOneRequestPerBlock() {
        List<CompletableFuture<Long>> callers = call(ProducerBlock.SIZE + 40);
        assertThat(sent).hasSize(1);

        respondToAll();

        assertThat(sent).hasSize(2);
        assertThat(issued(callers)).hasSameSizeAs(callers).isSorted();
    }

    @Test
    void shouldServeOtherCallersIfOneCancels() {
        ids.next().cancel(false);

        assertIssuesIds();
    }

    static LongStream seeds() {
        return LongStream.range(0, 20);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldIssueNoIdTwiceAndRecoverFromRandomFaults(long seed) {
        var random = new Random(seed);
        List<CompletableFuture<Long>> callers = new ArrayList<>(call(1));
        List<Runnable> delayedResponses = new ArrayList<>();

        for (int step = 0; step < 100; step++) {
            Request request = random.nextInt(4) > 0 ? latest() : sent.get(random.nextInt(sent.size()));
            switch (random.nextInt(12)) {
                case 0, 1 -> callers.addAll(call(random.nextInt(ProducerBlock.SIZE)));
                case 2 -> timeOut(request);
                case 3 -> registerAgain();
                case 4, 5, 6 -> openSession();
                case 7, 8 -> delayedResponses.forEach(Runnable::run);
                default -> {
                    Proposed outcome = apply(request);
                    delayedResponses.add(() -> request.response().complete(outcome));
                }
            }
        }
        openSession();
        respondToAll();
        callers.addAll(assertIssuesIds());

        List<Long> issued = issued(callers);
        assertThat(issued.stream().distinct().count()).as("distinct ids").isEqualTo(issued.size());
    }

    /** Asks for more ids than can be in stock. */
    private List<CompletableFuture<Long>> assertIssuesIds() {
        List<CompletableFuture<Long>> callers = call(ProducerBlock.SIZE + 1);
        respondToAll();
        assertThat(issued(callers).size()).as("issued ids").isEqualTo(callers.size());
        return callers;
    }

    private static List<Long> issued(List<CompletableFuture<Long>> callers) {
        assertThat(callers.stream().allMatch(CompletableFuture::isDone))
                .as("every caller has a response")
                .isTrue();
        return callers.stream()
                .filter(caller -> !caller.isCompletedExceptionally())
                .map(CompletableFuture::join)
                .toList();
    }

    private List<CompletableFuture<Long>> call(int times) {
        return Stream.generate(ids::next).limit(times).toList();
    }

    private CompletableFuture<Proposed> send(Command command) {
        if (linkThrows) {
            throw new RejectedExecutionException("rejected by the test");
        }
        sent.add(new Request(command, new CompletableFuture<>()));
        return latest().response();
    }

    private Request latest() {
        return sent.get(sent.size() - 1);
    }

    private Proposed apply(Request request) {
        return metadata.propose(request.command(), false, 0).join();
    }

    private static void timeOut(Request request) {
        request.response().completeExceptionally(new TimeoutException("lost"));
    }

    private void respondToAll() {
        while (!latest().response().isDone()) {
            latest().response().complete(apply(latest()));
        }
    }

    private void openSession() {
        ids.onRegistered(Objects.requireNonNull(metadata.image().broker(SELF)).epoch());
    }

    /** Gives the broker a new epoch, which it learns with its next session. */
    private void registerAgain() {
        metadata.elsewhere(new Command.RegisterBroker(new BrokerRegistration(
                SELF,
                new UUID(2, metadata.image().index()),
                Objects.requireNonNull(metadata.image().broker(SELF)).storageId(),
                new TreeMap<>(),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                1)));
    }
}
