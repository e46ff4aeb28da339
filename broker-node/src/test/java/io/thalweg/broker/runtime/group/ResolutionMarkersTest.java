package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class ResolutionMarkersTest {
    private final ScriptedCoordinator coordinator = new ScriptedCoordinator();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(CoordinatorPartition.class.getPackageName());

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
    void shouldLogOnceAMinuteWhyTheCoordinatorCannotServe() {
        refuseWritesFor(100);

        assertThat(log.list)
                .map(ILoggingEvent::getFormattedMessage)
                .hasSize(2)
                .allSatisfy(line -> assertThat(line).contains("__coordinator-0", "NotEnoughReplicas"));
    }

    @Test
    void shouldNotLogShortOutages() {
        refuseWritesFor(3);
        coordinator.settle();
        refuseWritesFor(3);

        assertThat(log.list).isEmpty();
    }

    private void refuseWritesFor(int seconds) {
        coordinator.submit(ScriptedCoordinator.commit(1, 1, 7, 0));
        for (int second = 0; second < seconds; second++) {
            coordinator.log.refuse(new Rejection.NotEnoughReplicas(2, 1));
            coordinator.tick(1_000);
        }
    }
}
