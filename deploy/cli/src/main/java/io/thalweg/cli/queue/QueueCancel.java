package io.thalweg.cli.queue;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.TopicPartition;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg queue cancel}. */
@Command(name = "cancel", description = "Cancel a scheduled job of a queue. Its record stays in the topic.")
final class QueueCancel implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "GROUP", description = "the name of the queue's share group")
    private String name = "";

    @Option(names = "--topic", required = true, paramLabel = "TOPIC", description = "the topic of the job")
    private String topic = "";

    @Option(names = "--partition", required = true, paramLabel = "N", description = "the partition of the job")
    private int partition;

    @Option(names = "--offset", required = true, paramLabel = "OFFSET", description = "the offset of the job")
    private long offset;

    QueueCancel(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        var place = new TopicPartition(topic, partition);
        String job = place + "@" + offset;
        try (var client = cluster.connect("queue-cancel")) {
            if (!cluster.await(client.admin().queues().cancelScheduled(name, place, offset))) {
                throw new CommandFailure(
                        ExitCode.NOT_FOUND,
                        "NOTHING_SELECTED",
                        "queue " + name + " has no scheduled job " + job + "; it may be due, finished or canceled",
                        "list the jobs with `thalweg queue scheduled " + name + "`");
            }
            output.print(
                    terminal,
                    () -> Json.object(
                            "group", name, "topic", topic, "partition", partition, "offset", offset, "canceled", true),
                    () -> "job " + job + " of queue " + name + " canceled\n");
        }
        return 0;
    }
}
