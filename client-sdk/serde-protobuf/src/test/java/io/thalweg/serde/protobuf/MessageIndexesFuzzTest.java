package io.thalweg.serde.protobuf;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.fuzzing.FuzzRules;
import java.nio.ByteBuffer;
import java.util.List;

/** Any bytes give an index of the file, no index, or the one declared error. */
final class MessageIndexesFuzzTest implements FuzzRules {
    @Override
    public List<byte[]> seeds() {
        return List.of(new byte[] {0, 8, 1}, new byte[] {4, -128, 1, 2, 8, 1}, new byte[] {1, 7});
    }

    @Override
    public void feed(byte[] input) {
        ByteBuffer data = ByteBuffer.wrap(input);
        try {
            List<Integer> indexes = MessageIndexes.read(data, 100, 4);
            assertThat(indexes).allMatch(index -> index >= 0);
            assertThat(indexes.stream().limit(1)).allMatch(index -> index < 100);
            assertThat(data.position() == 0).isEqualTo(indexes.isEmpty());
        } catch (IllegalArgumentException e) {
            assertThat(e).hasMessageContaining("invalid message indexes");
        }
    }
}
