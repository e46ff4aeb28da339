package io.thalweg.cli.local.command;

import io.thalweg.cli.local.LocalBroker;
import io.thalweg.cli.local.LocalCluster;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Local brokers as the commands print them. */
final class LocalView {
    private LocalView() {}

    static List<Map<String, @Nullable Object>> json(List<LocalBroker> brokers) {
        return brokers.stream().map(LocalView::json).toList();
    }

    static Map<String, @Nullable Object> json(LocalBroker broker) {
        return Json.object(
                "id", broker.id(),
                "pid", pid(broker),
                "state", broker.state(),
                "client", broker.client(),
                "http", broker.http());
    }

    static String table(List<LocalBroker> brokers) {
        Table table = Table.of("BROKER", "PID", "STATE", "CLIENT", "HTTP");
        brokers.forEach(broker -> table.row(broker.id(), pid(broker), broker.state(), broker.client(), broker.http()));
        return table.text();
    }

    /** Says how to use a secured cluster; nothing for another. */
    static void tellProfile(Terminal terminal, LocalCluster cluster) {
        Path profile = cluster.profile();
        if (profile != null) {
            terminal.err().println("the cluster is secured; to connect as admin, run:");
            terminal.err().println("  export THALWEG_PROFILE=" + Words.quoted(profile.toString()));
        }
    }

    private static @Nullable Long pid(LocalBroker broker) {
        ProcessHandle process = broker.process();
        return process == null ? null : process.pid();
    }
}
