package io.thalweg.broker.rpc.statistics;

import io.thalweg.broker.group.FenceQuestion;
import io.thalweg.broker.runtime.group.FenceLeaders;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.proto.v1.CountRecordsRequest;
import io.thalweg.proto.v1.CountRecordsResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/** Takes the questions of coordinators about fences to the leaders, where {@link FenceScan} answers them. */
public record FenceCensus(Supplier<ClusterImage> images, Function<Broker, BrokerReports> reports)
        implements FenceLeaders {

    @Override
    public CompletableFuture<Map<FenceQuestion, FenceQuestion.Answer>> ask(Set<FenceQuestion> questions) {
        ClusterImage image = images.get();
        Map<BrokerId, List<FenceQuestion>> asked = new HashMap<>();
        Map<BrokerId, CountRecordsRequest.Builder> requests = new HashMap<>();
        Map<BrokerId, CountRecordsRequest.Builder> notices = new HashMap<>();
        for (FenceQuestion question : questions) {
            Partition parent = image.partition(question.fence().parent());
            if (parent == null) {
                continue;
            }
            // A follower may be the leader by the time that the client asks.
            for (BrokerId replica : parent.replicas()) {
                boolean leads = replica.equals(parent.leader());
                if ((leads || question.isHandOver()) && image.broker(replica) != null) {
                    if (leads) {
                        asked.computeIfAbsent(replica, _ -> new ArrayList<>()).add(question);
                    }
                    (leads ? requests : notices)
                            .computeIfAbsent(replica, _ -> CountRecordsRequest.newBuilder())
                            .addPartitionUids(parent.uid().value())
                            .addOffsets(question.position())
                            .addFences(encode(question));
                }
            }
        }
        notices.forEach((follower, request) -> {
            var _ = reports.apply(Objects.requireNonNull(image.broker(follower)))
                    .count(request.build());
        });
        Map<BrokerId, CompletableFuture<CountRecordsResponse>> calls = new HashMap<>();
        requests.forEach((leader, request) -> calls.put(
                leader,
                reports.apply(Objects.requireNonNull(image.broker(leader))).count(request.build())));
        return LagCensus.answered(calls).thenApply(answers -> {
            Map<FenceQuestion, FenceQuestion.Answer> found = new HashMap<>();
            answers.forEach((leader, answer) -> {
                for (int at = 0; at < answer.getFencesCount(); at++) {
                    CountRecordsResponse.Fence told = answer.getFences(at);
                    if (told.getEnd() >= 0) {
                        found.put(
                                Objects.requireNonNull(asked.get(leader)).get(at),
                                new FenceQuestion.Answer(
                                        told.getDrained(), told.getReadsBelow(), told.getStart(), told.getEnd()));
                    }
                }
            });
            return found;
        });
    }

    private static CountRecordsRequest.Fence.Builder encode(FenceQuestion question) {
        var fence = CountRecordsRequest.Fence.newBuilder()
                .setOffset(question.fence().offset());
        String clientId = question.clientId();
        return clientId == null ? fence : fence.setClientId(clientId);
    }
}
