package io.thalweg.broker.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;
import static thalweg.shaded.kafka.common.protocol.Errors.COORDINATOR_LOAD_IN_PROGRESS;
import static thalweg.shaded.kafka.common.protocol.Errors.COORDINATOR_NOT_AVAILABLE;
import static thalweg.shaded.kafka.common.protocol.Errors.GROUP_AUTHORIZATION_FAILED;
import static thalweg.shaded.kafka.common.protocol.Errors.NOT_COORDINATOR;

import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class LoadingCheckTest {

    private static final BrokerId COORDINATOR = new BrokerId(1);

    private int images;

    @Test
    void shouldLetClientsRetryAtTheElectedCoordinator() {
        var check = new LoadingCheck(COORDINATOR, this::freshImage);

        assertThat(check.refine("a", NOT_COORDINATOR)).isCompletedWithValue(COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(check.refine("b", COORDINATOR_NOT_AVAILABLE)).isCompletedWithValue(COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(check.refine("c", GROUP_AUTHORIZATION_FAILED)).isCompletedWithValue(GROUP_AUTHORIZATION_FAILED);
        assertThat(images).isEqualTo(1);
    }

    @Test
    void shouldSendClientsAwayFromAnotherBroker() {
        var check = new LoadingCheck(new BrokerId(2), this::freshImage);

        assertThat(check.refine("a", NOT_COORDINATOR)).isCompletedWithValue(NOT_COORDINATOR);
    }

    @Test
    void shouldSendClientsAwayFromAnIsolatedBroker() {
        var check = new LoadingCheck(COORDINATOR, () -> CompletableFuture.failedFuture(new TimeoutException()));

        assertThat(check.refine("a", NOT_COORDINATOR)).isCompletedWithValue(NOT_COORDINATOR);
    }

    private CompletableFuture<ClusterImage> freshImage() {
        images++;
        var metadata = new LaggingMetadata(2, 1);
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(7, 7)),
                GroupCoordinators.TOPIC,
                true,
                Map.of("min.insync.replicas", "1"),
                List.of(List.of(COORDINATOR))));
        return CompletableFuture.completedFuture(metadata.image());
    }
}
