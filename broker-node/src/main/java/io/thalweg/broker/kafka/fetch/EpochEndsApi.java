package io.thalweg.broker.kafka.fetch;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaIds;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.runtime.access.EpochEnd;
import io.thalweg.broker.runtime.access.LoadPending;
import io.thalweg.broker.runtime.access.PartitionPositions;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.access.Operation;
import java.util.concurrent.CompletableFuture;
import thalweg.shaded.kafka.common.message.OffsetForLeaderEpochRequestData;
import thalweg.shaded.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import thalweg.shaded.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import thalweg.shaded.kafka.common.message.OffsetForLeaderEpochResponseData;
import thalweg.shaded.kafka.common.message.OffsetForLeaderEpochResponseData.EpochEndOffset;
import thalweg.shaded.kafka.common.message.OffsetForLeaderEpochResponseData.OffsetForLeaderTopicResult;

/** Answers OffsetForLeaderEpoch, by which a consumer finds out whether a recovery has cut the log below it. */
final class EpochEndsApi implements ApiTable.Handler<OffsetForLeaderEpochRequestData> {

    private final KafkaParts parts;
    private final LedPartitions led;

    EpochEndsApi(KafkaParts parts) {
        this.parts = parts;
        this.led = new LedPartitions(parts);
    }

    @Override
    public CompletableFuture<OffsetForLeaderEpochResponseData> answer(
            OffsetForLeaderEpochRequestData request, KafkaCall call) {
        var response = CompletableFuture.completedFuture(new OffsetForLeaderEpochResponseData());
        for (OffsetForLeaderTopic topic : request.topics()) {
            var result = new OffsetForLeaderTopicResult().setTopic(topic.topic());
            response = response.thenApply(all -> {
                all.topics().mustAdd(result);
                return all;
            });
            for (OffsetForLeaderPartition partition : topic.partitions()) {
                var found = LoadPending.run(() -> answer(topic.topic(), partition, call.caller()), parts.readers());
                response = response.thenCombine(found, (all, end) -> {
                    result.partitions().add(end);
                    return all;
                });
            }
        }
        return response;
    }

    private EpochEndOffset answer(String name, OffsetForLeaderPartition wanted, Caller caller) {
        EpochEndOffset answer = new EpochEndOffset().setPartition(wanted.partition());
        try {
            Topic topic = led.topic(caller, Operation.DESCRIBE, name);
            PartitionPositions positions = led.positions(topic, wanted.partition(), wanted.currentLeaderEpoch());
            if (wanted.leaderEpoch() < 0 || wanted.leaderEpoch() > positions.leaderEpoch()) {
                return answer;
            }
            PartitionId partition = positions.partition();
            EpochEnd end = led.found(
                    LoadPending.check(parts.partitions().endOfEpoch(partition, wanted.leaderEpoch())), partition);
            return answer.setLeaderEpoch(KafkaIds.leaderEpoch(end.epoch())).setEndOffset(end.offset());
        } catch (LedPartitions.Refused e) {
            return answer.setErrorCode(e.error().code());
        }
    }
}
