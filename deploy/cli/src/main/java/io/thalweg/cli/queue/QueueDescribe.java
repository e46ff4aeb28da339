package io.thalweg.cli.queue;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.queue.QueueDescription;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg queue describe}. */
@Command(name = "describe", description = "Show the settings of a queue, and its progress in each partition.")
final class QueueDescribe implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "GROUP", description = "the name of the queue's share group")
    private String name = "";

    QueueDescribe(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("queue-describe")) {
            var status = cluster.await(client.admin().queues().describeStatus(name));
            QueueDescription queue = status.queue();
            output.print(
                    terminal,
                    () -> QueueView.withStatus(QueueView.json(queue), status),
                    () -> QueueView.text(queue) + QueueView.status(status));
            if (!output.json()) {
                QueueView.warnings(queue).forEach(terminal::note);
            }
        }
        return 0;
    }
}
