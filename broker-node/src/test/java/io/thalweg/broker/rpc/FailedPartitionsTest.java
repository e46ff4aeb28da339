package io.thalweg.broker.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.rpc.ErrorInfo;
import com.google.rpc.Status;
import io.thalweg.metadata.model.TopicLimits;
import io.thalweg.proto.v1.ErrorReason;
import java.io.IOException;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FailedPartitionsTest {
    @Test
    void shouldListAThousandPartitions() throws IOException {
        List<Integer> failed = IntStream.range(0, 1_000).boxed().toList();

        String list = sent(failed).getMetadataOrThrow("failedPartitions");

        assertThat(Stream.of(list.split(",", -1)).map(Integer::valueOf)).isEqualTo(failed);
    }

    @Test
    void shouldSendAMaskForTheLargestTopic() throws IOException {
        List<Integer> all =
                IntStream.range(0, TopicLimits.MAX_PARTITIONS).boxed().toList();
        List<Integer> failed =
                all.stream().filter(partition -> partition % 3 == 0).toList();

        ErrorInfo info = sent(failed);

        var mask = new BigInteger(info.getMetadataOrThrow("failedPartitionsMask"), 16);
        assertThat(all.stream().filter(mask::testBit)).isEqualTo(failed);
        assertThat(info.getMetadataOrThrow("failedPartitions")).endsWith("...");
    }

    private static ErrorInfo sent(List<Integer> failed) throws IOException {
        Status status = StatusMapper.status(new Failure(
                ErrorReason.ERROR_REASON_PARTIALLY_STORED,
                "x".repeat(1_000),
                FailedPartitions.details("NOT_LEADER", failed)));
        assertThat(status.getSerializedSize() * 4 / 3 + status.getMessage().length())
                .as("trailer bytes")
                .isLessThan(7 << 10);
        return status.getDetails(0).unpack(ErrorInfo.class);
    }
}
