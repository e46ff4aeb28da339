package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.runtime.link.CommittedApplier;
import io.thalweg.broker.runtime.link.PartitionMailbox;
import io.thalweg.broker.runtime.link.TableReader;
import io.thalweg.broker.runtime.testing.Appends;
import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.broker.runtime.testing.LocalBroker;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Requests that reach a coordinator partition on a real partition loop after its replica has stopped. */
final class InactiveCoordinatorTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final PartitionId ID = new PartitionId(new TopicId(new UUID(7, 7)), 0);

    private final DirectMetadata metadata = new DirectMetadata(new UUID(1, 2));
    private final GroupCoordinators groups = new GroupCoordinators(metadata::image, () -> 0);
    private final CompletableFuture<PartitionMailbox> mailbox = new CompletableFuture<>();
    private final LocalBroker broker = LocalBroker.start(
            1, new MemoryLogStore(), BrokerEpoch.NONE, metadata, Map.of(GroupCoordinators.TOPIC, this::host));

    @BeforeEach
    void createCoordinatorTopic() {
        metadata.apply(new Command.CreateTopic(
                ID.topic(),
                GroupCoordinators.TOPIC,
                true,
                Map.of("min.insync.replicas", "1"),
                List.of(List.of(new BrokerId(1)))));
        Appends.awaitPositions(broker.access(), ID, now -> now.epochCommitted());
    }

    @AfterEach
    void stopBroker() {
        broker.close();
        assertThat(broker.fatal()).isNull();
    }

    @Test
    void shouldListGroupsWithoutAStoppedReplica() {
        runFailingTask();
        var listed = new CompletableFuture<Map<Integer, List<GroupDescription>>>();

        groups.list(listed::complete);

        assertThat(listed).succeedsWithin(TIMEOUT).isEqualTo(Map.of());
    }

    @Test
    void shouldRefuseRequestsToAStoppedReplicaEvenAfterAnotherTaskHasFailed() {
        runFailingTask();
        runFailingTask();

        var deleted = groups.shares().run(0, (shard, now) -> shard.delete(new GroupId("mail")));

        assertThat(deleted).failsWithin(TIMEOUT).withThrowableThat().withMessageContaining("does not coordinate");
    }

    /** The first failure stops the replica. */
    private void runFailingTask() {
        assertThat(mailbox.join().offer(() -> {
                    throw new IllegalStateException("injected");
                }))
                .isTrue();
    }

    private CommittedApplier host(PartitionId partition, TableReader tables, PartitionMailbox loop) {
        mailbox.complete(loop);
        return groups.host(partition, tables, loop, broker.access());
    }
}
