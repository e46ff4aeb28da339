package io.thalweg.broker.rpc.queue;

import static io.thalweg.broker.rpc.queue.TwoBrokers.GROUP;
import static io.thalweg.broker.rpc.queue.TwoBrokers.result;
import static io.thalweg.broker.rpc.queue.TwoBrokers.soon;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.ErrorInfo;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.queue.leader.Receipt;
import io.thalweg.broker.share.Acknowledgement;
import io.thalweg.broker.share.LockClaim;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareOutcome;
import io.thalweg.broker.share.ShareSettings;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.AckResult;
import io.thalweg.proto.v1.AcknowledgeRequest;
import io.thalweg.proto.v1.AcknowledgeResponse;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.RecordAck;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class AckRouterTest {
    private final TwoBrokers brokers = new TwoBrokers();
    private final ScriptedShares shares = brokers.shares;
    private final AckRouter router = new AckRouter(brokers.parts(), brokers.images);
    private final Topic topic = brokers.topic("jobs", 2);
    private final Topic secret = brokers.topic("secret", 1);

    AckRouterTest() {
        shares.groupExists = true;
    }

    @AfterEach
    void stop() {
        brokers.close();
    }

    @Test
    void shouldCarryAnOutcomeToAnotherBrokerAndShortenItsMessage() throws RejectedException {
        String message = "x".repeat(999) + "\ud83d\ude00";
        RecordAck.Builder ack =
                ack(topic, 1, AckOutcome.RELEASE).setDelayMillis(0).setMessage(message);

        assertThat(reasons(send(TwoBrokers.TIMEOUT, ack))).containsExactly("");

        var claim = new LockClaim.Delivery(2, 3, 1);
        assertThat(shares.acknowledged)
                .containsExactly(
                        new Acknowledgement(9, 9, claim, ShareOutcome.RELEASE, OptionalInt.of(0), "x".repeat(999)));
    }

    @Test
    void shouldFailEachBadAckAloneAndKeepTheOrder() throws RejectedException {
        RecordAck good = ack(topic, 0, AckOutcome.ACCEPT).build();
        Receipt receipt = Receipt.decode(GROUP, good.getReceipt());
        Topic deleted = brokers.topic("deleted", 1);
        brokers.metadata.apply(new Command.DeleteTopic(deleted.id()));

        var response = send(
                TwoBrokers.TIMEOUT,
                good.toBuilder().clearOutcome(),
                good.toBuilder().setOutcomeValue(99),
                good.toBuilder().clearReceipt(),
                good.toBuilder().setReceipt(receipt.encode(new GroupId("other"))),
                good.toBuilder().setDelayMillis(-1),
                good.toBuilder().setDelayMillis(ShareSettings.MAX_LOCK_MILLIS + 1),
                good.toBuilder().setOutcome(AckOutcome.RENEW).setDelayMillis(0),
                good.toBuilder(),
                ack(secret, 0, AckOutcome.ACCEPT),
                ack(deleted, 0, AckOutcome.ACCEPT),
                ack(topic, 2, AckOutcome.ACCEPT));

        assertThat(reasons(response).subList(0, 7)).containsOnly("INVALID_REQUEST");
        assertThat(reasons(response)).endsWith("", "FORBIDDEN", "TOPIC_NOT_FOUND", "PARTITION_OUT_OF_RANGE");
        assertThat(response.join().getResults(9).getError().getMessage()).contains("has been deleted");
        assertThat(shares.acknowledged).hasSize(1);
    }

    @Test
    void shouldSendEachAckToItsPartitionAndReturnItsResultInItsPlace() throws RejectedException {
        shares.ackResult = io.thalweg.broker.share.AckResult.LOCK_LOST;
        shares.failures.put(0, ShareError.DISK_FULL);
        RecordAck.Builder local = ack(topic, 0, AckOutcome.ACCEPT);
        RecordAck.Builder remote = ack(topic, 1, AckOutcome.ACCEPT);

        assertThat(reasons(send(TwoBrokers.TIMEOUT, local, remote, local, remote)))
                .containsExactly("DISK_FULL", "LOCK_LOST", "DISK_FULL", "LOCK_LOST");
        assertThat(shares.ackCalls).hasValue(2);
    }

    @Test
    void shouldRefuseAReceiptWithAnyDamagedByte() {
        byte[] receipt = ack(topic, 0, AckOutcome.ACCEPT).getReceipt().toByteArray();

        for (int i = 0; i < receipt.length; i++) {
            byte[] damaged = receipt.clone();
            damaged[i] ^= 1;
            assertThatThrownBy(() -> Receipt.decode(GROUP, ByteString.copyFrom(damaged)))
                    .isInstanceOf(RejectedException.class);
        }
    }

    @Test
    void shouldRepeatAcksThroughAChangeOfLeaderButNotForever() throws RejectedException {
        shares.failures.put(1, ShareError.NOT_LEADER);
        assertThat(reasons(send(Duration.ofMillis(30), ack(topic, 1, AckOutcome.ACCEPT))))
                .containsExactly("TIMED_OUT");

        int calls = shares.ackCalls.get();
        var response = send(TwoBrokers.TIMEOUT, ack(topic, 1, AckOutcome.ACCEPT));
        soon(() -> assertThat(shares.ackCalls).hasValueGreaterThan(calls + 1));
        brokers.killSecond();
        shares.failures.clear();
        brokers.fenceSecond();

        assertThat(reasons(response)).containsExactly("");
    }

    @Test
    void shouldNotRefuseAnOutcomeThatAnEarlierAttemptMayHaveApplied() throws RejectedException {
        shares.ackResult = io.thalweg.broker.share.AckResult.LOCK_LOST;
        shares.failures.put(1, ShareError.NOT_LEADER);
        var response = send(TwoBrokers.TIMEOUT, ack(topic, 1, AckOutcome.REJECT), ack(topic, 1, AckOutcome.RENEW));
        soon(() -> assertThat(shares.ackCalls).hasValueGreaterThan(1));

        shares.failures.clear();

        assertThat(reasons(response)).containsExactly("TIMED_OUT", "LOCK_LOST");
    }

    @Test
    void shouldSplitTheLargestRequestAndRefuseALargerOne() throws RejectedException {
        shares.ackResult = io.thalweg.broker.share.AckResult.LOCK_LOST;
        RecordAck.Builder[] acks = new RecordAck.Builder[10_001];
        Arrays.fill(acks, ack(topic, 1, AckOutcome.RENEW));

        assertThatThrownBy(() -> send(TwoBrokers.TIMEOUT, acks)).hasMessageContaining("at most 10000");
        assertThat(reasons(send(TwoBrokers.TIMEOUT, Arrays.copyOf(acks, 10_000))))
                .hasSize(10_000)
                .containsOnly("LOCK_LOST");
        assertThat(shares.ackCalls).hasValue(5);
    }

    private static RecordAck.Builder ack(Topic topic, int partition, AckOutcome outcome) {
        Receipt receipt = new Receipt(new PartitionId(topic.id(), partition), 9, new LockClaim.Delivery(2, 3, 1));
        return RecordAck.newBuilder().setReceipt(receipt.encode(GROUP)).setOutcome(outcome);
    }

    private CompletableFuture<AcknowledgeResponse> send(Duration patience, RecordAck.Builder... acks)
            throws RejectedException {
        var request = AcknowledgeRequest.newBuilder();
        Stream.of(acks).forEach(request::addAcks);
        AckRouter.TopicRights rights = id -> {
            if (id.equals(secret.id())) {
                throw new RejectedException(Failure.of(ErrorReason.ERROR_REASON_FORBIDDEN, "scripted"));
            }
        };
        return router.acknowledge(GROUP, request.build(), rights, patience.toNanos());
    }

    /** The reason of each result; empty for a success. */
    private static List<String> reasons(CompletableFuture<AcknowledgeResponse> response) {
        return result(response).getResultsList().stream()
                .map(AckRouterTest::reasonOf)
                .toList();
    }

    private static String reasonOf(AckResult result) {
        try {
            return result.hasError()
                    ? result.getError().getDetails(0).unpack(ErrorInfo.class).getReason()
                    : "";
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
