package io.thalweg.broker.rpc.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.replication.message.Lane;
import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.proto.v1.FollowerMessage;
import io.thalweg.proto.v1.LeaderMessage;
import io.thalweg.proto.v1.ReplicationServiceGrpc;
import io.thalweg.proto.v1.Welcome;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/** A replica asks for a stream only once, so its request must survive every failure. */
final class LeaderDialsTest {
    private static final UUID CLUSTER = new UUID(1, 2);
    private static final BrokerId LEADER = new BrokerId(2);

    private final String name = InProcessServerBuilder.generateName();
    private final HeardEvents events = new HeardEvents();
    private final AtomicInteger dialsToFail = new AtomicInteger();
    private final AtomicInteger streamsToRefuse = new AtomicInteger();
    private final List<StreamObserver<LeaderMessage>> accepted = new CopyOnWriteArrayList<>();
    private final ListAppender<ILoggingEvent> log = new ListAppender<>();
    private final Logger logger = (Logger) LoggerFactory.getLogger(LeaderDials.class);
    private final PeerStreams follower =
            new PeerStreams(PeerSettings.usual(CLUSTER, new BrokerId(1)), endpoint -> open(), () -> 1);
    private final Server server = InProcessServerBuilder.forName(name)
            .directExecutor()
            .addService(new Leader())
            .build();

    @BeforeEach
    void start() throws IOException {
        log.start();
        logger.addAppender(log);
        logger.setLevel(Level.INFO);
        server.start();
        DirectMetadata metadata = new DirectMetadata(CLUSTER);
        BrokerIdentity own = PeerStreamsTest.register(metadata, 1);
        metadata.apply(new Command.ActivateBroker(PeerStreamsTest.register(metadata, 2)));
        follower.start(events);
        follower.onImage(metadata.image(), own.epoch());
        awaitConnections(1);
    }

    @AfterEach
    void stop() {
        follower.close();
        server.shutdownNow();
        logger.setLevel(null);
        logger.detachAppender(log);
    }

    @Test
    void shouldDialAgainWhenTheStreamEndsRightAfterARequestForIt() {
        events.onNextLeader(() -> {
            follower.requestLink(LEADER, Lane.BULK);
            accepted.get(1).onCompleted();
        });

        follower.requestLink(LEADER, Lane.BULK);

        awaitConnections(3);
    }

    @Test
    void shouldDialAgainWhenOpeningTheChannelThrows() {
        dialsToFail.set(1);

        follower.requestLink(LEADER, Lane.BULK);

        awaitConnections(2);
        assertThat(log.list).anyMatch(line -> line.getFormattedMessage().contains("no channel"));
    }

    @Test
    void shouldLogTheCauseOfRepeatedFailuresOnce() {
        streamsToRefuse.set(2);

        follower.requestLink(LEADER, Lane.BULK);

        awaitConnections(2);
        assertThat(log.list)
                .filteredOn(line -> line.getFormattedMessage().contains("WRONG_CLUSTER"))
                .hasSize(1);
    }

    private void awaitConnections(int count) {
        await().until(() -> Collections.frequency(events.heard(), "leader 2 connected") == count);
    }

    private ManagedChannel open() {
        if (dialsToFail.getAndDecrement() > 0) {
            throw new IllegalStateException("no channel");
        }
        return InProcessChannelBuilder.forName(name).directExecutor().build();
    }

    private final class Leader extends ReplicationServiceGrpc.ReplicationServiceImplBase {
        @Override
        public StreamObserver<FollowerMessage> sync(StreamObserver<LeaderMessage> responses) {
            if (streamsToRefuse.getAndDecrement() > 0) {
                responses.onError(Status.FAILED_PRECONDITION
                        .withDescription("WRONG_CLUSTER")
                        .asException());
            } else {
                accepted.add(responses);
                responses.onNext(LeaderMessage.newBuilder()
                        .setWelcome(Welcome.newBuilder().setBrokerEpoch(2))
                        .build());
            }
            return new StreamObserver<>() {
                @Override
                public void onNext(FollowerMessage message) {}

                @Override
                public void onError(Throwable failure) {}

                @Override
                public void onCompleted() {}
            };
        }
    }
}
