package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.record.KafkaHeader;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.produce.Appender;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.security.quota.Direction;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.message.ProduceRequestData;
import thalweg.shaded.kafka.common.message.ProduceRequestData.PartitionProduceData;
import thalweg.shaded.kafka.common.message.ProduceRequestData.TopicProduceData;
import thalweg.shaded.kafka.common.message.ProduceResponseData;
import thalweg.shaded.kafka.common.record.internal.MemoryRecords;

/**
 * Serves Produce. Each batch is handed to its partition's loop before the handler returns, so the batches of a
 * connection are appended in the order in which they came. Thread-safe.
 */
final class ProduceApi {

    private final KafkaParts parts;
    private final Appender appender;
    private final OpenAppends openAppends = new OpenAppends();

    ProduceApi(KafkaParts parts) {
        this.parts = parts;
        this.appender = Appender.of(parts.data().produce(), parts.wallMillis(), parts.nanos());
    }

    CompletableFuture<ProduceResponseData> answer(ProduceRequestData request, KafkaCall call) {
        if (request.acks() == 0) {
            call.omitAnswer();
        }
        RefusedPartitions refused = call.connection().state(RefusedPartitions.class, RefusedPartitions::new);
        ProduceAnswer answer = new ProduceAnswer(parts, call, request.acks() == 0, refused);
        KafkaIntake intake = new KafkaIntake(parts.view().image(), request, call.version(), call.caller());
        long bytes = 0;
        boolean atLimit = false;
        for (TopicProduceData topic : request.topicData()) {
            answer.beginTopic(topic.name());
            for (PartitionProduceData partition : topic.partitionData()) {
                ByteBuffer sent = partition.records() instanceof MemoryRecords records
                        ? records.buffer()
                        : ByteBuffer.allocate(0);
                bytes += sent.remaining();
                ProduceAnswer.Slot slot = answer.expect(partition.index(), KafkaHeader.beginsSequence(sent));
                atLimit |= append(intake, topic.name(), partition.index(), sent, slot);
            }
        }
        BackPressure pressure = new BackPressure(call.connection()::pauseReading, call.connection()::onClose);
        CompletableFuture<ProduceResponseData> done =
                answer.complete(pressure.charge(call.caller().throttle(Direction.PRODUCE), bytes));
        pressure.awaitRoom(parts.data().produce().budget(), done);
        if (atLimit) {
            pressure.awaitAnswer(done);
        }
        return done;
    }

    /** Gives whether the partition is at its limit. */
    private boolean append(KafkaIntake intake, String topic, int index, ByteBuffer sent, ProduceAnswer.Slot slot) {
        try {
            AppendRequest append = intake.read(topic, index, sent);
            boolean atLimit = openAppends.open(append);
            appender.append(append, outcome -> {
                openAppends.close(append);
                slot.answer(append.partition(), outcome);
            });
            return atLimit;
        } catch (RejectedException e) {
            parts.listener().onError(e.failure().reason());
            slot.refuse(ProduceErrors.of(e.failure()), e.failure().message());
        } catch (KafkaIntake.RefusedException e) {
            parts.listener().onError(e.reason());
            slot.refuse(e.error(), String.valueOf(e.getMessage()));
        }
        return false;
    }
}
