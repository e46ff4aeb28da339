package io.thalweg.cli.backup.continuous;

import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.client.api.copy.SourceRead;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Reads a cluster with a client, which needs only the permissions to read and to describe. */
public final class ClientCluster implements BackedUpCluster {
    private final SourceCluster source;

    public ClientCluster(ThalwegClient client) {
        this.source = new SourceCluster(client);
    }

    /** A restore reports each queue whose state could not be exported. */
    @Override
    public Map<String, QueueCopy> queues(List<TopicShape> topics, Consumer<QueueState> onState) {
        return source.withStates(source.queues(topics, TopicChoice.ALL), topics, unused -> {}, onState);
    }

    @Override
    public Cut cut(Cut request, List<TopicShape> topics, Map<String, QueueCopy> queues) {
        return source.cut(request, topics, queues);
    }

    @Override
    public Cut partialCut(Cut request, List<TopicShape> topics, Map<String, QueueCopy> queues) {
        return source.partialCut(request, topics, queues);
    }

    @Override
    public Cut cutOfLogs(Cut request, List<TopicShape> topics) {
        return request.with(
                ReaderPositions.NONE,
                source.logs().cutOfLogs(TopicShape.ids(topics)).orElseThrow());
    }

    @Override
    public SourceRead read(ClusterCut cut, LogName log, long offset, int maxBytes) {
        return source.logs().readCut(cut, log, offset, maxBytes);
    }
}
