package io.thalweg.cli.quota;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.IneffectiveEntries;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.access.Quota;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code thalweg quota list}. */
@Command(name = "list", description = "List quotas. Limits apply per broker.")
final class QuotaList implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    QuotaList(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("quota-list")) {
            List<Quota> quotas = cluster.await(client.access().listQuotas());
            output.print(terminal, () -> quotas.stream().map(QuotaList::json).toList(), () -> table(quotas));
            new IneffectiveEntries(client.access()).report(List.of(), quotas, terminal::note);
        }
        return 0;
    }

    static Object json(Quota quota) {
        return Json.object(
                "user",
                quota.user(),
                "clientId",
                quota.clientId(),
                "produceBytesPerSecond",
                limit(quota.produceBytesPerSecond()),
                "consumeBytesPerSecond",
                limit(quota.fetchBytesPerSecond()),
                "connections",
                limit(quota.connections()));
    }

    static String table(List<Quota> quotas) {
        Table table = Table.of("USER", "PRODUCE", "CONSUME", "CONNECTIONS");
        for (Quota quota : quotas) {
            table.row(
                    QuotaEntity.name(quota),
                    rate(quota.produceBytesPerSecond()),
                    rate(quota.fetchBytesPerSecond()),
                    limit(quota.connections()));
        }
        return table.text();
    }

    private static @Nullable Long limit(long value) {
        return value == 0 ? null : value;
    }

    private static @Nullable Amount rate(long bytes) {
        return bytes == 0 ? null : new Amount(Amount.bytes(bytes) + "/s");
    }
}
