package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.producer.ProducerTable;
import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.rpc.produce.Appender;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.proto.v1.ErrorReason;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.ProduceRequestData;
import thalweg.shaded.kafka.common.message.ProduceRequestData.PartitionProduceData;
import thalweg.shaded.kafka.common.message.ProduceRequestData.TopicProduceData;
import thalweg.shaded.kafka.common.message.ProduceResponseData;
import thalweg.shaded.kafka.common.protocol.Errors;
import thalweg.shaded.kafka.common.record.internal.MemoryRecords;

/**
 * Serves Produce. Each batch is handed to its partition's loop before the handler returns, so the batches of a
 * connection are appended in the order in which they came. Thread-safe.
 */
final class ProduceApi {

    private final KafkaParts parts;
    private final InvalidRecords invalidRecords;
    private final Appender appender;
    private final OpenAppends openAppends = new OpenAppends();

    private final StableLeaders leaders;
    private final GrowthNotices notices;

    ProduceApi(KafkaParts parts, GrowthNotices notices) {
        this.parts = parts;
        this.invalidRecords = new InvalidRecords(parts.nanos());
        this.appender = Appender.of(parts.data().produce(), parts.wallMillis(), parts.nanos());
        this.notices = notices;
        this.leaders = new StableLeaders(parts.view()::image);
        parts.timer().scheduleWithFixedDelay(leaders::sample, 0, StableLeaders.SAMPLE_SECONDS, TimeUnit.SECONDS);
    }

    CompletableFuture<ProduceResponseData> answer(ProduceRequestData request, KafkaCall call) {
        ProduceAnswer answer = begin(request, call);
        KafkaIntake intake = intake(request, call);
        long bytes = 0;
        boolean atLimit = false;
        for (TopicProduceData topic : request.topicData()) {
            answer.beginTopic(topic.name());
            for (PartitionProduceData partition : topic.partitionData()) {
                ByteBuffer sent = partition.records() instanceof MemoryRecords records
                        ? records.buffer()
                        : ByteBuffer.allocate(0);
                bytes += sent.remaining();
                ProduceAnswer.Slot slot = answer.expect(partition.index(), sent);
                AppendRequest append = checked(slot, () -> intake.read(topic.name(), partition.index(), sent));
                atLimit |= append != null && append(append, slot, () -> {});
            }
        }
        return finish(answer, call, bytes, atLimit);
    }

    ProduceAnswer begin(ProduceRequestData request, KafkaCall call) {
        if (request.acks() == 0) {
            call.omitAnswer();
        }
        return new ProduceAnswer(parts, call, request.acks() == 0, invalidRecords);
    }

    KafkaIntake intake(ProduceRequestData request, KafkaCall call) {
        return new KafkaIntake(parts.view().image(), request, call.sentVersion(), call.caller(), parts.wallMillis());
    }

    /** Completes the response, and delays the connection's next request as quota and memory require. */
    CompletableFuture<ProduceResponseData> finish(
            ProduceAnswer answer, KafkaCall call, long unchargedBytes, boolean atLimit) {
        BackPressure pressure = new BackPressure(call.connection()::pauseReading, call.connection()::onClose);
        CompletableFuture<ProduceResponseData> done =
                answer.complete(pressure.charge(call.caller().throttle(Direction.PRODUCE), unchargedBytes));
        pressure.awaitRoom(parts.data().produce().budget(), done);
        if (atLimit) {
            pressure.awaitAnswer(done);
        }
        return done;
    }

    /** A validation step of {@link KafkaIntake}. */
    interface Check<T> {
        T run() throws RejectedException, KafkaIntake.RefusedException;
    }

    /** Returns the result of the check, or fills the slot with its error and returns null. */
    <T> @Nullable T checked(ProduceAnswer.Slot slot, Check<T> check) {
        try {
            return check.run();
        } catch (RejectedException e) {
            parts.listener().onError(e.failure().reason());
            slot.refuse(ProduceErrors.of(e.failure()), e.failure().message());
        } catch (KafkaIntake.RefusedException e) {
            parts.listener().onError(e.reason());
            slot.nameKeyless(e.keyless());
            slot.refuse(e.error(), String.valueOf(e.getMessage()));
        }
        return null;
    }

    /** Whether the broker or the partition is close to rejecting appends as overloaded. */
    boolean isCongested(PartitionId partition) {
        AppendBudget budget = parts.data().produce().budget();
        return budget.held() > budget.mostBytes() / 4 * 3 || openAppends.isCongested(partition);
    }

    /** Returns whether the partition is at its limit. Runs {@code completed} on any thread. */
    boolean append(AppendRequest append, ProduceAnswer.Slot slot, Runnable completed) {
        KafkaCall call = slot.call();
        if (notices.onBatch(call, append.partition())) {
            completed.run();
            slot.refuse(Errors.LEADER_NOT_AVAILABLE, "The topic has more partitions; reload its metadata.");
            return false;
        }
        if (slot.tryResume(leaders, append.partition())) {
            ProducerTable.allowAnySequence(append.batch());
        }
        boolean atLimit = openAppends.open(append);
        appender.append(append.with(notices.claimOf(call)), call.connection(), outcome -> {
            Failure failure = outcome.failure();
            if (failure != null && failure.reason() == ErrorReason.ERROR_REASON_PARTITIONS_CHANGED) {
                notices.onStale(call, append.partition().topic());
            }
            openAppends.close(append);
            completed.run();
            slot.answer(append.partition(), outcome);
        });
        return atLimit;
    }
}
