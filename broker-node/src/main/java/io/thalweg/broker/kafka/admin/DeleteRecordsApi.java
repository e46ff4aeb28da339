package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.KafkaCall;
import io.thalweg.broker.kafka.KafkaParts;
import io.thalweg.proto.v1.AdminServiceGrpc;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.TrimPartitionRequest;
import io.thalweg.proto.v1.TrimPartitionResponse;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.message.DeleteRecordsRequestData;
import thalweg.shaded.kafka.common.message.DeleteRecordsRequestData.DeleteRecordsTopic;
import thalweg.shaded.kafka.common.message.DeleteRecordsResponseData;
import thalweg.shaded.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsPartitionResult;
import thalweg.shaded.kafka.common.message.DeleteRecordsResponseData.DeleteRecordsTopicResult;
import thalweg.shaded.kafka.common.protocol.Errors;

/** DeleteRecords: a trim of each partition, which this broker must lead. */
final class DeleteRecordsApi implements ApiTable.Handler<DeleteRecordsRequestData> {

    private static final long UNKNOWN_OFFSET = -1;

    private static final Map<ErrorReason, Errors> PARTICULAR = Map.of(
            // The topic is compacted only.
            ErrorReason.ERROR_REASON_INVALID_CONFIG, Errors.POLICY_VIOLATION,
            // A new leader; of these two, clients of every age try again after this one.
            ErrorReason.ERROR_REASON_OFFSET_NOT_YET_AVAILABLE, Errors.LEADER_NOT_AVAILABLE);

    private record Trimmed(String topic, DeleteRecordsPartitionResult result) {}

    private final KafkaParts parts;

    DeleteRecordsApi(KafkaParts parts) {
        this.parts = parts;
    }

    @Override
    public CompletableFuture<DeleteRecordsResponseData> answer(DeleteRecordsRequestData request, KafkaCall call) {
        List<TrimPartitionRequest> wanted = new ArrayList<>();
        for (DeleteRecordsTopic topic : request.topics()) {
            topic.partitions()
                    .forEach(partition -> wanted.add(TrimPartitionRequest.newBuilder()
                            .setTopic(topic.name())
                            .setPartition(partition.partitionIndex())
                            .setOffset(partition.offset())
                            .build()));
        }
        Items<TrimPartitionRequest, TrimPartitionResponse, Trimmed> partitions = Items.of(
                parts,
                trim -> parts.nativeCalls().call(call, AdminServiceGrpc.getTrimPartitionMethod(), trim),
                DeleteRecordsApi::trimmed);
        return partitions
                .run(wanted, trim -> new ElectLeadersApi.NamedPartition(trim.getTopic(), trim.getPartition()))
                .thenApply(DeleteRecordsApi::response);
    }

    private static Trimmed trimmed(
            TrimPartitionRequest trim, @Nullable TrimPartitionResponse done, @Nullable Throwable problem) {
        return new Trimmed(
                trim.getTopic(),
                new DeleteRecordsPartitionResult()
                        .setPartitionIndex(trim.getPartition())
                        .setLowWatermark(done == null ? UNKNOWN_OFFSET : done.getLogStart())
                        .setErrorCode(ItemError.ofTopic(problem, PARTICULAR).code()));
    }

    private static DeleteRecordsResponseData response(List<Trimmed> all) {
        Map<String, DeleteRecordsTopicResult> topics = new LinkedHashMap<>();
        all.forEach(each -> topics.computeIfAbsent(each.topic(), name -> new DeleteRecordsTopicResult().setName(name))
                .partitions()
                .mustAdd(each.result()));
        DeleteRecordsResponseData response = new DeleteRecordsResponseData();
        topics.values().forEach(response.topics()::mustAdd);
        return response;
    }
}
