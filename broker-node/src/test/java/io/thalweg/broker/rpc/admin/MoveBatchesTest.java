package io.thalweg.broker.rpc.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.codec.MalformedImageException;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.PartitionMove;
import io.thalweg.proto.v1.ReassignPartitionsRequest;
import io.thalweg.proto.v1.ReassignPartitionsResponse;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class MoveBatchesTest {

    private final LaggingMetadata metadata = cluster();
    private final MeasuredDisks disks = new MeasuredDisks();

    private static LaggingMetadata cluster() {
        LaggingMetadata cluster = new LaggingMetadata(5);
        List.of("a", "b", "c").forEach(topic -> cluster.elsewhere(cluster.creation(topic)));
        return cluster;
    }

    private static PartitionMove.Builder move(String topic) {
        return PartitionMove.newBuilder().setTopic(topic).addAllTo(List.of(1, 2, 4));
    }

    private static ReassignPartitionsRequest.Builder offer(String... topics) {
        return ReassignPartitionsRequest.newBuilder()
                .setMostMoving(2)
                .addAllMoves(Stream.of(topics).map(topic -> move(topic).build()).toList());
    }

    private ReassignPartitionsResponse step(ReassignPartitionsRequest.Builder request) {
        var call = new MoveBatches(new FreshImages(metadata.changes), metadata.changes, disks.pace, 1)
                .step(request.build());
        await().pollInterval(Duration.ofMillis(1)).until(() -> {
            metadata.catchUp();
            return call.isDone();
        });
        return call.join();
    }

    private List<Long> throttles() {
        return MoveBatches.moving(metadata.image()).stream()
                .map(partition ->
                        Objects.requireNonNull(partition.reassignment()).throttle())
                .toList();
    }

    private void assertRefused(ReassignPartitionsRequest.Builder request, String message) {
        assertThatThrownBy(() -> step(request))
                .cause()
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        refused -> assertThat(refused.failure().message()).contains(message));
        assertThat(MoveBatches.moving(metadata.image())).isEmpty();
    }

    @Test
    void shouldBeginNoMoreThanTheBoundHoweverOftenItIsAsked() {
        assertThat(step(offer("a", "b", "c")).getBegunList()).hasSize(2);

        ReassignPartitionsResponse again = step(offer("a", "b", "c"));

        assertThat(again.getBegunList()).isEmpty();
        assertThat(again.getUnchangedList()).hasSize(2);
        assertThat(again.getMoving()).isEqualTo(2);
    }

    @Test
    void shouldBeginAGroupWithOneMeasurementAndThenWaitForIt() {
        ReassignPartitionsRequest.Builder plan = largePlan();

        assertThat(step(plan).getBegunCount()).isEqualTo(250);
        assertThat(step(plan).getBegunCount()).isZero();
        assertThat(disks.sizeCalls).isOne();
    }

    @Test
    void shouldFillOnlyHalfOfTheFreeSpaceIncludingRunningCopies() {
        ReassignPartitionsRequest.Builder plan = largePlan();
        step(offer("a", "b"));
        disks.freeBytes = 2 * 30 * 100;

        assertThat(step(plan).getMoving()).isEqualTo(30);
    }

    @Test
    void shouldBeginAFewMovesIfTheBrokersCannotBeMeasured() {
        disks.responding = false;

        assertThat(step(largePlan()).getBegunCount()).isEqualTo(10);
    }

    private ReassignPartitionsRequest.Builder largePlan() {
        List<BrokerId> replicas = Stream.of(1, 2, 3).map(BrokerId::new).toList();
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(9, 9)), "large", false, Map.of(), Collections.nCopies(300, replicas)));
        ReassignPartitionsRequest.Builder plan = ReassignPartitionsRequest.newBuilder();
        for (int partition = 0; partition < 300; partition++) {
            plan.addMoves(move("large").setPartition(partition));
        }
        return plan;
    }

    @Test
    void shouldCheckAllAndBeginNoneInADryRun() {
        assertThat(step(offer("a", "b", "c").setDryRun(true)).getBegunList()).hasSize(3);
        assertThat(MoveBatches.moving(metadata.image())).isEmpty();
    }

    @Test
    void shouldBeginNoneIfOneIsWrong() {
        assertRefused(offer("a").addMoves(move("b").addTo(9)), "no broker 9");
        assertRefused(offer("a", "nothing"), "nothing");
        assertRefused(offer("a", "a"), "a-0 is specified twice");
        assertRefused(offer("a").setThrottle(-1), "at least 65536");
    }

    @Test
    void shouldLeaveOutWhatChangedSinceThePlan() {
        ReassignPartitionsResponse response =
                step(offer().addMoves(move("deleted").addAllFrom(List.of(1, 2, 3)))
                        .addMoves(move("a").addAllFrom(List.of(1, 2, 5)))
                        .addMoves(move("b").addAllFrom(List.of(1, 2, 3))));

        assertThat(response.getOutdatedList()).map(PartitionMove::getTopic).containsExactly("deleted", "a");
        assertThat(response.getBegunList()).map(PartitionMove::getTopic).containsExactly("b");
    }

    @Test
    void shouldChangeTheThrottleOfMovesUnderWayOnlyIfOneIsGiven() {
        step(offer("a").setThrottle(100_000));
        step(offer("b"));
        assertThat(throttles()).containsExactly(100_000L, 0L);

        step(offer().setThrottle(200_000));
        assertThat(throttles()).containsExactly(200_000L, 200_000L);

        step(offer().setThrottle(0));
        assertThat(throttles()).containsExactly(0L, 0L);
    }

    @Test
    void shouldChangeTheThrottleOfTheGroupsOfAllSources() {
        for (int source = 1; source <= 5; source++) {
            List<BrokerId> replicas = List.of(new BrokerId(source), new BrokerId(source % 5 + 1));
            String topic = "from" + source;
            metadata.elsewhere(new Command.CreateTopic(
                    new TopicId(new UUID(9, source)), topic, false, Map.of(), Collections.nCopies(250, replicas)));
            ReassignPartitionsRequest.Builder plan = ReassignPartitionsRequest.newBuilder();
            for (int partition = 0; partition < 250; partition++) {
                plan.addMoves(move(topic)
                        .setPartition(partition)
                        .clearTo()
                        .addTo(source)
                        .addTo((source + 1) % 5 + 1));
            }
            step(plan);
        }

        step(offer().setThrottle(200_000));

        assertThat(throttles()).filteredOn(throttle -> throttle == 200_000).hasSize(5 * 250);
    }

    @Test
    void shouldKeepTheThrottleInLogAndSnapshot() throws MalformedImageException {
        step(offer("a").setThrottle(100_000));

        assertThat(metadata.proposed)
                .allMatch(command ->
                        CommandCodec.decode(CommandCodec.encode(command)).equals(command));
        assertThat(ImageCodec.decode(ImageCodec.encode(metadata.image()))).isEqualTo(metadata.image());
    }

    @Test
    void shouldNameTheBrokerThatMovesWaitFor() {
        step(offer("a"));
        metadata.elsewhere(new Command.FenceBrokers(List.of(
                Objects.requireNonNull(metadata.image().broker(new BrokerId(4))).identity())));

        assertThat(step(offer()).getWarnings(0)).startsWith("Reassignments are waiting for broker 4");
    }
}
