package io.thalweg.broker.kafka.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.image.ClusterImage;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import thalweg.shaded.kafka.common.message.ApiVersionsResponseData;

final class ClusterApisTest {
    private final ClusterImage empty = ClusterImage.empty(new UUID(1, 1));

    @Test
    void shouldAdvertiseNoFeatureWithoutMetadata() {
        assertThat(ClusterApis.withFeatures(new ApiVersionsResponseData(), 4, empty))
                .isEqualTo(new ApiVersionsResponseData());
    }
}
