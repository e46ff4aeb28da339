package io.thalweg.broker.rpc.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.ScriptedClient;
import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.proto.v1.MetadataUpdate;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

final class MetadataWatchTest {
    private final ScriptedAccess access = new ScriptedAccess();
    private final ScriptedClient<MetadataUpdate> client = new ScriptedClient<>() {
        @Override
        public void onNext(MetadataUpdate update) {
            assertThat(completed).as("gRPC throws on a completed stream").isFalse();
            super.onNext(update);
        }
    };
    private Runnable duringUpdate = () -> {};

    @Test
    void shouldCompleteAfterTheUpdateDuringWhichTheClientCloses() {
        UpdateHead head = new UpdateHead(new ImageAnswers("client"), () -> 1);
        MetadataWatch watch = new MetadataWatch(client, this::image, head, access.caller("alice"), ended -> {});
        duringUpdate = watch::onCompleted;

        watch.onChange(new MetadataWatch.Touched(Set.of(), true));

        assertThat(client.heard).hasSize(1);
        assertThat(client.completed).isTrue();
    }

    @Test
    void shouldNotReadAnImageThatChangesNothingForClients() {
        UpdateHead head = new UpdateHead(new ImageAnswers("client"), () -> 1);
        MetadataWatch watch = new MetadataWatch(client, this::image, head, access.caller("alice"), ended -> {});
        AtomicInteger reads = new AtomicInteger();
        duringUpdate = reads::incrementAndGet;

        watch.onChange(new MetadataWatch.Touched(Set.of(), false));

        assertThat(reads).hasValue(0);
    }

    private ClusterImage image() {
        duringUpdate.run();
        return access.view.image();
    }
}
