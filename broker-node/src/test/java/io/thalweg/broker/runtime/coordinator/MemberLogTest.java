package io.thalweg.broker.runtime.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class MemberLogTest {

    @Test
    void shouldCountWhatItLeavesOutOfAFlood() {
        List<String> lines = new ArrayList<>();
        MemberLog log = new MemberLog(lines::add);

        IntStream.range(0, 1_000).forEach(millis -> log.write("joined", millis));
        log.write("left", 60_000);

        assertThat(lines)
                .hasSize(MemberLog.LINES_PER_MINUTE + 2)
                .endsWith("940 more changes of members and transactions within a minute", "left");
    }
}
