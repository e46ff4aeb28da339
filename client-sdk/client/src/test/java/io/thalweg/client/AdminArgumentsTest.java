package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.admin.group.OffsetPlan;
import io.thalweg.client.api.admin.recovery.PartitionRecovery;
import io.thalweg.client.fake.FakeCluster;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls with arguments that no broker can answer end at once, or mean what they say. */
@Timeout(30)
final class AdminArgumentsTest {
    private static FakeCluster cluster;
    private static ThalwegClient client;

    @BeforeAll
    static void start() throws Exception {
        cluster = FakeCluster.start(1);
        cluster.createTopic("orders", 1);
        client = cluster.client().connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    /** What an application without null checks may pass. */
    private static <T> T missing(T[] none) {
        return none[0];
    }

    static List<Consumer<Admin>> callsWithoutAnArgument() {
        return List.of(
                admin -> admin.createTopic(NewTopic.named(missing(new String[1]))),
                admin -> admin.createTopic(NewTopic.named("t").config("retention.ms", missing(new String[1]))),
                admin -> admin.describeTopic(missing(new String[1])),
                admin -> admin.deleteTopic(missing(new String[1])),
                admin -> admin.alterTopic(missing(new TopicAlteration[1])),
                admin -> admin.describeReplicas(missing(new String[1]), List.of()),
                admin -> admin.recoverPartition(missing(new PartitionRecovery[1])),
                admin -> admin.reassign(missing(new TopicPartition[1]), List.of(1)),
                admin -> admin.cancelReassignment(missing(new TopicPartition[1])),
                admin -> admin.describeGroup(missing(new String[1])),
                admin -> admin.planReset("g", List.of("orders"), missing(new Position[1])),
                admin -> admin.applyReset(missing(new OffsetPlan[1])),
                admin -> admin.describeGroupStatus(missing(new String[1])),
                admin -> admin.removeGroupMember("g", missing(new String[1])),
                admin -> admin.deleteGroup(missing(new String[1])));
    }

    @ParameterizedTest
    @MethodSource("callsWithoutAnArgument")
    void shouldNameTheArgumentThatIsMissing(Consumer<Admin> call) {
        assertThatThrownBy(() -> call.accept(client.admin()))
                .isInstanceOf(NullPointerException.class)
                .hasMessageContaining("must not be null");
    }

    /** The same request would be refused again and again. */
    @Test
    void shouldNotRepeatARecoveryOfAPartitionThatHasChanged() {
        Throwable thrown = catchThrowable(() -> client.admin()
                .recoverPartition(PartitionRecovery.of("orders", 0, "test").at(6))
                .get(20, TimeUnit.SECONDS));

        assertThat(ThalwegException.from(thrown).reason()).isEqualTo(ErrorReason.STALE_VERSION);
    }

    @Test
    void shouldTakeTimesBeforeAndAfterAllRecords() throws Exception {
        TopicPartition partition = new TopicPartition("orders", 0);
        for (Instant time : List.of(Instant.MIN, Instant.MAX)) {
            assertThat(client.admin()
                            .listOffsets(Map.of(partition, Position.time(time)))
                            .get())
                    .containsKey(partition);
        }
    }

    @Test
    void shouldRefuseAPartitionThatTheTopicDoesNotHave() {
        TopicPartition absent = new TopicPartition("orders", 7);

        Throwable thrown = catchThrowable(() ->
                client.admin().listOffsets(Map.of(absent, Position.latest())).get());

        ThalwegException failure = ThalwegException.from(thrown);
        assertThat(failure.reason()).isEqualTo(ErrorReason.PARTITION_OUT_OF_RANGE);
        assertThat(failure.details()).containsEntry("partitions", "1");
    }

    @Test
    void shouldAnswerAPlanForATopicThatDoesNotExist() {
        OffsetPlan plan = new OffsetPlan("billing", Map.of(), Map.of(new TopicPartition("gone", 0), -1L));

        Throwable thrown = catchThrowable(() -> client.admin().applyReset(plan).get(20, TimeUnit.SECONDS));

        assertThat(thrown).isNotNull().isNotInstanceOf(java.util.concurrent.TimeoutException.class);
    }
}
