package io.thalweg.cli.console;

import com.google.protobuf.ByteString;
import io.thalweg.cli.console.scan.TopicLog;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.internal.rpc.WireCalls;
import io.thalweg.proto.v1.FetchRequest;
import io.thalweg.proto.v1.FetchResponse;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** The partitions of a topic, read from their leaders. */
record LeaderLog(Admin admin, String topic, ByteString topicId) implements TopicLog {
    @Override
    public byte[] fetch(int partition, long offset, int maxBytes) {
        FetchRequest request = FetchRequest.newBuilder()
                .setTopicId(topicId)
                .setPartition(partition)
                .setOffset(offset)
                .setMaxBytes(maxBytes)
                .build();
        byte[] answer = await(new WireCalls(admin)
                .askLeader(
                        new TopicPartition(topic, partition), "thalweg.v1.FetchService/Fetch", request.toByteArray()));
        return MessageJson.parse(FetchResponse.parser(), answer).getBatches().toByteArray();
    }

    @Override
    public long offsetOf(int partition, Position position) {
        return await(admin.listOffsets(Map.of(new TopicPartition(topic, partition), position)))
                .values()
                .iterator()
                .next()
                .offset();
    }

    static <T> T await(CompletableFuture<T> answer) {
        try {
            return answer.join();
        } catch (CompletionException e) {
            throw ThalwegException.from(e);
        }
    }
}
