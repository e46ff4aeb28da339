package io.thalweg.client.internal.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.proto.v1.MetadataRequest;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class WatchRequestsTest {
    @Test
    void shouldRequestAllTopicsOnlyBeyondTheLimitOfTheStream() {
        var requests = new WatchRequests();

        MetadataRequest full =
                requests.next(IntStream.range(0, 10_000).mapToObj(i -> "t" + i).toList(), 0);
        MetadataRequest beyond = requests.next(List.of("t7", "orders"), 0);

        assertThat(full.getAllTopics()).isFalse();
        assertThat(beyond.getAllTopics()).isTrue();
        assertThat(beyond.getTopicsList()).containsExactly("t7");
    }
}
