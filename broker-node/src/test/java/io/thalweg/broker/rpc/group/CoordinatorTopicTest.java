package io.thalweg.broker.rpc.group;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.rpc.admin.TopicPlanning;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

final class CoordinatorTopicTest {
    private final LaggingMetadata metadata = new LaggingMetadata(1, FeatureLevel.SUPPORTED);
    private final CoordinatorTopic topic = new CoordinatorTopic(metadata.changes, image -> plan());
    private int replica = 1;
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(CoordinatorTopic.class);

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
    void shouldLogAnOutageOnceAndCreateTheTopicAfterIt() {
        metadata.reachable = false;
        assertThat(request()).isCompletedExceptionally();
        assertThat(request()).isCompletedExceptionally();

        metadata.reachable = true;

        assertThat(request()).isCompleted();
        assertThat(log.list).singleElement().asString().contains("__coordinator", "nobody answers");
    }

    @Test
    void shouldSayWhyTheCreationWasRejected() {
        replica = 99;

        assertThat(request()).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("99");
    }

    @Test
    void shouldAcceptTheTopicOfAFasterBroker() {
        metadata.elsewhere(plan().command());

        assertThat(request()).isCompleted();
        assertThat(log.list).isEmpty();
    }

    private CompletableFuture<Topic> request() {
        CompletableFuture<Topic> result = topic.whenThere();
        metadata.catchUp();
        return result;
    }

    private TopicPlanning.Plan plan() {
        var id = new TopicId(new UUID(7, metadata.image().index()));
        var replicas = List.of(List.of(new BrokerId(replica)));
        return new TopicPlanning.Plan(
                new Command.CreateTopic(
                        id, GroupCoordinators.TOPIC, true, Map.of("min.insync.replicas", "1"), replicas),
                List.of());
    }
}
