package io.thalweg.system.availability;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.DoubleStream;
import org.junit.jupiter.api.Test;

final class ReportTest {
    @Test
    void shouldGiveMedianAndRangeOfTheWorstPartitions() {
        Report report = new Report();
        report.add(new Trial(Fault.PAUSE_LEADER, List.of(1.0, 100.0), List.of(7.0, 3.0)));
        report.add(new Trial(Fault.PAUSE_LEADER, List.of(300.0, 2.0), List.of(9.0)));
        report.add(new Trial(Fault.PAUSE_LEADER, List.of(200.0), List.of(8.0)));

        assertThat(report.table()).endsWith("| SIGSTOP of a partition leader | 3 | 200 (100–300) | 8 (7–9) |\n");
    }

    @Test
    void shouldTakeTheMiddleOfTwoAsMedian() {
        assertThat(Report.median(DoubleStream.of(1, 9, 3, 5))).isEqualTo(4);
    }

    @Test
    void shouldWriteAPageWhoseLinesFit() {
        Report report = new Report();
        report.add(new Trial(Fault.KILL_LEADER, List.of(1.0), List.of(7.0)));
        ReportPage page = new ReportPage(20);
        page.calm(3, 199, 25);
        page.remark("word ".repeat(50).strip());
        page.restart("word ".repeat(50).strip());

        String text = page.text(report, "On loopback.", "Measured today.");

        assertThat(text)
                .contains("| kill -9 of a partition leader | 1 | 1 | 7 |\n", "After 20 s", "| 3 | 199 ms | 25 ms |\n");
        assertThat(text.lines()).allSatisfy(line -> assertThat(line.length()).isLessThanOrEqualTo(100));
    }
}
