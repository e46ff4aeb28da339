package io.thalweg.broker.app;

import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.StatusRuntimeException;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.proto.v1.Acks;
import io.thalweg.proto.v1.CutServiceGrpc;
import io.thalweg.proto.v1.EndTransactionRequest;
import io.thalweg.proto.v1.FindTransactionCoordinatorRequest;
import io.thalweg.proto.v1.InitTransactionsRequest;
import io.thalweg.proto.v1.PartitionInfo;
import io.thalweg.proto.v1.ProduceRequest;
import io.thalweg.proto.v1.TakeCutRequest;
import io.thalweg.proto.v1.TakeCutResponse;
import io.thalweg.proto.v1.TopicInfo;
import io.thalweg.proto.v1.TransactionOwner;
import io.thalweg.proto.v1.TransactionRef;
import io.thalweg.proto.v1.TransactionServiceGrpc;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/**
 * A transactional producer made of the generated stubs, as a client in another language would write it. It repeats a
 * call while the error is retriable.
 *
 * @param brokers the channel to each broker
 * @param bootstrap a broker that is running
 */
record RawTransactions(IntFunction<Channel> brokers, int bootstrap, String id) {
    private static final Set<String> RETRIABLE = Set.of(
            "NOT_COORDINATOR",
            "NOT_LEADER",
            "OVERLOADED",
            "LEADERSHIP_LOST",
            "NOT_ENOUGH_REPLICAS",
            "BROKER_NOT_READY",
            "LEASE_EXPIRED");

    static TransactionServiceGrpc.TransactionServiceBlockingStub stub(Channel channel) {
        return TransactionServiceGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
    }

    int coordinator() {
        return retried(() -> stub(brokers.apply(bootstrap))
                .findTransactionCoordinator(FindTransactionCoordinatorRequest.newBuilder()
                        .setTransactionalId(id)
                        .build())
                .getBrokerId());
    }

    <T> T atCoordinator(Function<TransactionServiceGrpc.TransactionServiceBlockingStub, T> call) {
        return retried(() -> call.apply(stub(brokers.apply(coordinator()))));
    }

    TransactionRef init(int timeoutMillis) {
        var request = InitTransactionsRequest.newBuilder().setOwner(owner()).setTimeoutMillis(timeoutMillis);
        return atCoordinator(stub -> stub.initTransactions(request.build())).getNext();
    }

    TransactionRef end(TransactionRef transaction, boolean commit) {
        var request = EndTransactionRequest.newBuilder()
                .setOwner(owner())
                .setTransaction(transaction)
                .setCommit(commit);
        return atCoordinator(stub -> stub.endTransaction(request.build())).getNext();
    }

    TransactionOwner owner() {
        return TransactionOwner.newBuilder().setTransactionalId(id).build();
    }

    /** Appends one record. Sequences start at 0 in each transaction and partition. */
    void send(TransactionRef transaction, String topic, int partition, long sequence, String value) {
        retried(() -> {
            TopicInfo found =
                    new RawClient(brokers.apply(bootstrap)).metadata(topic).getTopics(0);
            PartitionInfo info = found.getPartitions(partition);
            return new RawClient(brokers.apply(info.getLeader() == 0 ? bootstrap : info.getLeader()))
                    .produces()
                    .produce(ProduceRequest.newBuilder()
                            .setTopicId(found.getTopicId())
                            .setPartition(partition)
                            .setAcks(Acks.ACKS_ALL)
                            .setBatch(batch(transaction, found.getTopicId(), partition, sequence, value))
                            .build());
        });
    }

    /** Sets the attribute, the number and the checksum as docs/design/protocols.md#batch-format specifies them. */
    private static ByteString batch(
            TransactionRef transaction, ByteString topicId, int partition, long sequence, String value) {
        ByteBuffer uuid = topicId.asReadOnlyByteBuffer();
        ByteBuffer plain = new BatchBuilder(new BatchSeed(uuid.getLong(), uuid.getLong(), partition))
                .producer(transaction.getProducerId(), transaction.getProducerEpoch(), sequence)
                .add(new byte[] {1}, value.getBytes(StandardCharsets.UTF_8), System.currentTimeMillis())
                .build()
                .bytes();
        byte[] bytes = ByteString.copyFrom(plain).toByteArray();
        ByteBuffer batch = ByteBuffer.wrap(bytes);
        batch.putShort(1, (short) (batch.getShort(1) | 1 << 4)).putLong(80, transaction.getNumber());
        CRC32C crc = new CRC32C();
        crc.update(topicId.toByteArray());
        crc.update(ByteBuffer.allocate(4).putInt(partition).flip());
        crc.update(bytes, 0, 8);
        crc.update(bytes, 36, bytes.length - 36);
        batch.putInt(32, (int) crc.getValue());
        return ByteString.copyFrom(bytes);
    }

    static <T> T retried(Supplier<T> call) {
        AtomicReference<T> result = new AtomicReference<>();
        await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .atMost(Duration.ofMinutes(1))
                .ignoreExceptionsMatching(RawTransactions::isRetriable)
                .untilAsserted(() -> result.set(call.get()));
        return Objects.requireNonNull(result.get());
    }

    private static boolean isRetriable(Throwable problem) {
        return problem instanceof StatusRuntimeException status
                && (status.getStatus().getCode() == io.grpc.Status.Code.UNAVAILABLE
                        || RETRIABLE.contains(RawClient.errorInfo(status).getReason()));
    }

    /** Runs a call that must fail, and returns the documented reason. */
    static String reason(Runnable call) {
        try {
            call.run();
        } catch (StatusRuntimeException e) {
            return RawClient.errorInfo(e).getReason();
        }
        throw new AssertionError("the call succeeded");
    }

    static TakeCutResponse cut(Channel channel, ByteString topic) {
        return retried(() -> CutServiceGrpc.newBlockingStub(channel)
                .withDeadlineAfter(20, TimeUnit.SECONDS)
                .takeCut(TakeCutRequest.newBuilder().addTopicIds(topic).build()));
    }
}
