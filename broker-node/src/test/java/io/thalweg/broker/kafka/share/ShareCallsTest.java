package io.thalweg.broker.kafka.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import thalweg.shaded.kafka.common.protocol.Errors;

final class ShareCallsTest {

    /** Any other error makes {@code poll} throw an IllegalStateException. */
    @ParameterizedTest
    @EnumSource(ShareError.class)
    void shouldFailAFetchOnlyWithErrorsThatTheJavaConsumerKnows(ShareError error) {
        assertThat(PartitionError.ofFetch(new ShareException(error, "why")).error())
                .isIn(
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        Errors.UNKNOWN_TOPIC_OR_PARTITION,
                        Errors.KAFKA_STORAGE_ERROR,
                        Errors.CORRUPT_MESSAGE);
    }
}
