package io.thalweg.cli.backup.continuous;

import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import io.thalweg.client.api.copy.SourceRead;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The calls of a {@link CutWriter} to the brokers. Thread-safe. They block, and throw {@code ThalwegException}. */
public interface BackedUpCluster {
    /** Returns all queues, with their progress in these topics. An exception of the consumer ends the call. */
    Map<String, QueueCopy> queues(List<TopicShape> topics, Consumer<QueueState> onState);

    /** As {@code SourceCluster.cut}. */
    Cut cut(Cut request, List<TopicShape> topics, Map<String, QueueCopy> queues);

    /** As {@link #cut}, without the logs of unavailable partitions. */
    Cut partialCut(Cut request, List<TopicShape> topics, Map<String, QueueCopy> queues);

    /** As {@code Copying.cutOfLogs}. */
    Cut cutOfLogs(Cut request, List<TopicShape> topics);

    /** As {@code Copying.readCut}. */
    SourceRead read(ClusterCut cut, LogName log, long offset, int maxBytes);
}
