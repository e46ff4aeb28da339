package io.thalweg.cli.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class CopyReportTest {
    private final List<String> notes = new ArrayList<>();
    private final CopyReport report = new CopyReport(notes::add, false);

    @Test
    void shouldNameEveryGroupThatAFullTargetLacksWithoutWaitingForEach() {
        var attempts = new AtomicInteger();
        Map<String, Integer> groups = IntStream.range(0, 100).boxed().collect(Collectors.toMap(n -> "g" + n, n -> n));

        report.tryEach("queue", groups, (name, unused) -> {
            attempts.incrementAndGet();
            throw ThalwegException.of(ErrorReason.OVERLOADED, "no memory for queues");
        });
        report.close();

        assertThat(attempts).hasValueBetween(8, 8 + Workers.THREADS);
        assertThat(notes).hasSize(100);
        assertThatThrownBy(report::requireComplete).hasMessageContaining("no memory for queues");
    }

    @Test
    void shouldStopAtAnOutage() {
        assertThatThrownBy(() -> report.tryEach("group", Map.of("g", 1), (name, unused) -> {
                    throw ThalwegException.of(ErrorReason.TIMED_OUT, "no response");
                }))
                .isInstanceOf(RetriableException.class);
    }
}
