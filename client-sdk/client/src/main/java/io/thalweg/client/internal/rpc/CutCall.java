package io.thalweg.client.internal.rpc;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.internal.runtime.port.CopyCalls;
import io.thalweg.proto.v1.CutLog;
import io.thalweg.proto.v1.CutOffset;
import io.thalweg.proto.v1.CutOffsetPage;
import io.thalweg.proto.v1.CutServiceGrpc;
import io.thalweg.proto.v1.ListCutOffsetsRequest;
import io.thalweg.proto.v1.OffsetCommit;
import io.thalweg.proto.v1.TakeCutRequest;
import io.thalweg.proto.v1.TakeCutResponse;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** One attempt to take a cut: the first call, and one more for each further page of offsets. */
final class CutCall {
    private final Channel channel;
    private final long attemptMillis;
    private final Map<ByteString, String> names = new HashMap<>();
    private final Map<String, Map<TopicPartition, CommittedOffset>> positions = new TreeMap<>();

    CutCall(Channel channel, long attemptMillis, Map<String, UUID> topics) {
        this.channel = channel;
        this.attemptMillis = attemptMillis;
        topics.forEach((name, id) -> names.put(Ids.toBytes(id), name));
    }

    CompletableFuture<ClusterCut> start(CopyCalls.CutScope scope) {
        var request = TakeCutRequest.newBuilder()
                .addAllTopicIds(names.keySet())
                .setPartial(scope != CopyCalls.CutScope.COMPLETE)
                .setLogsOnly(scope == CopyCalls.CutScope.AVAILABLE_LOGS_ONLY)
                .build();
        return UnaryCall.<TakeCutResponse, TakeCutResponse>start(
                        response -> stub().takeCut(request, response), cut -> cut)
                .thenCompose(cut -> addPages(cut.getBarrier(), cut.getOffsets()).thenApply(done -> toCut(cut)));
    }

    private CutServiceGrpc.CutServiceStub stub() {
        return CutServiceGrpc.newStub(channel).withDeadlineAfter(attemptMillis, TimeUnit.MILLISECONDS);
    }

    private CompletableFuture<Void> addPages(long barrier, CutOffsetPage page) {
        for (CutOffset entry : page.getOffsetsList()) {
            OffsetCommit offset = entry.getOffset();
            positions
                    .computeIfAbsent(entry.getGroup(), group -> new HashMap<>())
                    .put(
                            partition(offset.getTopicId(), offset.getPartition()),
                            new CommittedOffset(offset.getOffset(), offset.getLeaderEpoch(), offset.getMetadata()));
        }
        if (!page.getMore()) {
            return CompletableFuture.allOf();
        }
        var request = ListCutOffsetsRequest.newBuilder()
                .setBarrier(barrier)
                .addAllTopicIds(names.keySet())
                .setAfter(page.getOffsets(page.getOffsetsCount() - 1))
                .build();
        return UnaryCall.<CutOffsetPage, CutOffsetPage>start(
                        response -> stub().listCutOffsets(request, response), next -> next)
                .thenCompose(next -> addPages(barrier, next));
    }

    private ClusterCut toCut(TakeCutResponse cut) {
        Map<String, UUID> topics = new TreeMap<>();
        cut.getTopicsList().forEach(topic -> topics.put(topic.getTopic(), Ids.toId(topic.getTopicId())));
        Map<LogName, ClusterCut.Log> logs = new LinkedHashMap<>();
        for (CutLog log : cut.getLogsList()) {
            logs.put(
                    new LogName(partition(log.getTopicId(), log.getPartition()), Ids.toId(log.getTopicId())),
                    new ClusterCut.Log(log.getStart(), log.getStable(), log.getEnd(), log.getLeaderEpoch()));
        }
        Map<Long, Long> excluded = new TreeMap<>();
        cut.getExcludedList().forEach(each -> excluded.merge(each.getProducerId(), each.getNumber(), Math::min));
        Set<UUID> plain = cut.getPlainTopicIdsList().stream().map(Ids::toId).collect(Collectors.toSet());
        return new ClusterCut(cut.getTimeMillis(), topics, logs, excluded, positions, plain);
    }

    private TopicPartition partition(ByteString topicId, int index) {
        return new TopicPartition(Objects.requireNonNull(names.get(topicId), "a topic that was not requested"), index);
    }
}
