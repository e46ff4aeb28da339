package io.thalweg.cli.queue;

import io.thalweg.cli.health.QueueHealth;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.admin.queue.QueueStatus;
import io.thalweg.client.api.admin.queue.QueueSummary;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code thalweg queue list}. */
@Command(name = "list", description = "List queues with their backlog, sorted by name.")
final class QueueList implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    QueueList(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("queue-list")) {
            var all = cluster.await(client.admin().queues().listStatus());
            List<QueueSummary> queues = all.stream().map(QueueStatus::queue).toList();
            output.print(
                    terminal,
                    () -> all.stream()
                            .map(each -> QueueView.withStatus(QueueView.json(each.queue()), each))
                            .toList(),
                    () -> QueueView.text(queues));
            if (!output.json()) {
                all.stream()
                        .filter(each -> !each.problems().isEmpty())
                        .map(QueueHealth::warning)
                        .forEach(terminal::note);
                queues.forEach(queue -> QueueView.warnings(queue).forEach(terminal::note));
            }
        }
        return 0;
    }
}
