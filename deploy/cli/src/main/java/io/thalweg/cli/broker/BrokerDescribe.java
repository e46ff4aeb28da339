package io.thalweg.cli.broker;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.BrokerDescription;
import io.thalweg.client.api.admin.DegradedBroker;
import io.thalweg.client.api.admin.statistics.BrokerStatistics;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg broker describe}. */
@Command(name = "describe", description = "Show one broker and the use of its disk.")
final class BrokerDescribe implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "ID", description = "the broker ID")
    private int id;

    BrokerDescribe(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("broker-describe")) {
            BrokerDescription broker =
                    BrokerView.find(cluster.await(client.admin().describeCluster()), id);
            Optional<BrokerStatistics> statistics = statistics(client.admin());
            List<DegradedBroker> degraded = cluster.await(client.admin().listDegradedBrokers());
            Map<String, @Nullable Object> json = BrokerView.json(broker, degraded);
            json.put("disk", statistics.map(DiskView::json).orElse(null));
            String disk = statistics.map(found -> "\n" + DiskView.table(found)).orElse("");
            output.print(terminal, () -> json, () -> BrokerView.table(List.of(broker), degraded) + disk);
        }
        return 0;
    }

    /** A broker that is down has no statistics, but can still be described. */
    private Optional<BrokerStatistics> statistics(Admin admin) {
        try {
            return cluster.await(admin.describeStatistics()).brokers().stream()
                    .filter(broker -> broker.brokerId() == id)
                    .findFirst();
        } catch (ThalwegException e) {
            terminal.note("the disk of broker " + id + " is not shown: " + e.getMessage());
            return Optional.empty();
        }
    }
}
