package io.thalweg.broker.runtime.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ImageBacklogTest {
    @Test
    void shouldMergeTheImagesBeyondItsLimit() {
        ImageBacklog backlog = new ImageBacklog();
        ClusterImage image = ClusterImage.empty(new UUID(1, 2));
        BrokerIdentity self = new BrokerIdentity(new BrokerId(1), new BrokerEpoch(1));
        int tasks = 0;

        for (int index = 1; index <= 1000; index++) {
            tasks +=
                    backlog.add(image, index == 500 ? ImageChanges.all(index) : ImageChanges.none(index), self) ? 1 : 0;
        }

        assertThat(tasks).isEqualTo(ImageBacklog.MAX_ENTRIES);
        assertThat(Stream.generate(backlog::take).limit(tasks).map(ImageBacklog.Entry::changes))
                .startsWith(ImageChanges.none(1))
                .endsWith(ImageChanges.all(1000));
    }
}
