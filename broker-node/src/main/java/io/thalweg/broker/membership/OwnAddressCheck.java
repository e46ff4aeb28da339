package io.thalweg.broker.membership;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.DescribeVoterRequest;
import io.thalweg.proto.v1.DescribeVoterResponse;
import java.util.UUID;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Dials this broker at the peer address that others are told. If somebody else answers there, or nobody, its replicas
 * can't follow and its partitions take no writes, while the broker itself sees nothing wrong. Confined to the executor.
 */
public final class OwnAddressCheck {

    private static final int TRIES = 4;
    private static final long PAUSE_MILLIS = 1_000;
    private static final long ANSWER_MILLIS = 2_000;
    private static final String REMEDY =
            " Correct listener.peer.advertised or, where that is not set, this broker's entry in" + " metadata.voters.";

    private final UUID clusterId;
    private final BrokerId self;
    private final VoterTransport transport;
    private final ScheduledExecutorService executor;
    private final Consumer<String> warning;

    /** @param warning told at most once for each address */
    public OwnAddressCheck(
            UUID clusterId,
            BrokerId self,
            VoterTransport transport,
            ScheduledExecutorService executor,
            Consumer<String> warning) {
        this.clusterId = clusterId;
        this.self = self;
        this.transport = transport;
        this.executor = executor;
        this.warning = warning;
    }

    /** Begins to look whether this broker answers there; it need not listen yet. */
    public void begin(Endpoint told) {
        later(told, 1);
    }

    private void later(Endpoint told, int attempt) {
        executor.schedule(() -> ask(told, attempt), PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }

    private void ask(Endpoint told, int attempt) {
        DescribeVoterRequest question = DescribeVoterRequest.newBuilder()
                .setClusterId(clusterId.toString())
                .setAskingBroker(self.value())
                .build();
        transport
                .describe(told, question, ANSWER_MILLIS)
                .whenCompleteAsync((answer, problem) -> judge(told, attempt, answer, problem), executor);
    }

    private void judge(
            Endpoint told, int attempt, @Nullable DescribeVoterResponse answer, @Nullable Throwable problem) {
        if (answer == null && attempt < TRIES) {
            later(told, attempt + 1);
        } else if (answer == null) {
            warning.accept("Broker " + self + " advertises " + told
                    + ", but that address does not respond from this host (" + problem + ")." + REMEDY);
        } else if (!answer.getClusterId().equals(clusterId.toString()) || answer.getBrokerId() != self.value()) {
            String who = answer.getBrokerId() == 0 ? "another broker" : "broker " + answer.getBrokerId();
            warning.accept("Broker " + self + " advertises " + told + ", but that address belongs to " + who
                    + " of cluster " + answer.getClusterId() + "." + REMEDY);
        }
    }
}
