package io.thalweg.broker.app;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.thalweg.broker.metrics.ProcessUsage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class ResourceWatchTest {
    private final ResourceWatch watch = new ResourceWatch();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(ResourceWatch.class);
    private long nowNanos = -5;
    private long collections = 1_000;
    private byte[] live = {};

    @BeforeEach
    void captureLog() {
        log.start();
        logger.addAppender(log);
    }

    @AfterEach
    void releaseLog() {
        logger.detachAppender(log);
    }

    @Test
    void shouldWarnOfAHeapThatStaysFull() {
        pass(170, 80, 1, 10);
        assertThat(watch.warnings()).isEmpty();

        pass(20, 85, 1, 10);

        assertThat(watch.warnings()).singleElement().asString().contains("85 of 100 MiB", "-Xmx");
    }

    @Test
    void shouldNotWarnOfGarbageThatCollectionsFree() {
        for (int cycle = 0; cycle < 10; cycle++) {
            pass(170, 95, 5, 10);
            pass(10, 30, 5, 10);
        }

        assertThat(log.list).isEmpty();
    }

    @Test
    void shouldNotWarnOfTheGarbageThatABurstLeftInAnIdleBroker() {
        pass(10, 20, 0, 10);
        pass(10, 90, 500, 10);
        pass(3_600, 90, 0, 10);

        assertThat(watch.warnings()).isEmpty();
    }

    @Test
    void shouldWarnOnceWhileTheOpenFilesHoverAroundTheThreshold() {
        pass(50, 10, 0, 80);
        assertThat(watch.warnings()).isEmpty();

        for (int cycle = 0; cycle < 5; cycle++) {
            pass(100, 10, 0, 80);
            pass(100, 10, 0, 70);
            assertThat(watch.warnings()).singleElement().asString().contains("70 of 100", "LimitNOFILE");
        }
        pass(10, 10, 0, 69);

        assertThat(watch.warnings()).isEmpty();
        assertThat(log.list)
                .filteredOn(line -> line.getLevel().equals(Level.WARN))
                .hasSize(1);
    }

    @Test
    void shouldMeasureTheHeapThatSurvivesACollection() {
        live = new byte[16 << 20];
        System.gc();

        ProcessUsage usage = ProcessUsage.measure();

        assertThat(usage.heapBytes()).isBetween((long) live.length, usage.maxHeapBytes());
        assertThat(usage.collections()).isPositive();
        assertThat(usage.openFiles()).isBetween(1L, usage.maxOpenFiles() - 1);
    }

    /** Takes a sample every ten seconds. The limits are 100 MiB and 100 files. */
    private void pass(int seconds, long heapMebibytes, int collectionsPerSample, long openFiles) {
        for (int passed = 0; passed < seconds; passed += 10) {
            nowNanos += TimeUnit.SECONDS.toNanos(10);
            collections += collectionsPerSample;
            watch.update(new ProcessUsage(heapMebibytes << 20, 100 << 20, collections, openFiles, 100), nowNanos);
        }
    }
}
