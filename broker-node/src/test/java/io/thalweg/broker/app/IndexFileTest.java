package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.share.IndexSpace;
import java.nio.LongBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class IndexFileTest {
    @Test
    void shouldKeepSegmentsApartAndLeaveNoFile(@TempDir Path directory) {
        IndexFile file = new IndexFile(directory);
        List<LongBuffer> segments = new ArrayList<>();
        int last = IndexSpace.MAX_SEGMENT_LONGS - 1;
        for (int i = 0; i < 4; i++) {
            segments.add(Objects.requireNonNull(file.push()).put(0, i).put(last, i));
        }

        for (int i = 3; i > 0; i--) {
            assertThat(segments.get(i).get(0)).isEqualTo(i);
            assertThat(segments.get(i).get(last)).isEqualTo(i);
            file.pop();
        }

        assertThat(directory).isEmptyDirectory();
    }

    @Test
    void shouldOfferOnlyTheFirstSegmentWithoutADisk(@TempDir Path directory) {
        IndexFile file = new IndexFile(directory.resolve("absent"));

        assertThat(file.push() != null).isTrue();
        assertThat(file.push() != null).isFalse();
    }
}
