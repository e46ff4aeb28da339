package io.thalweg.cli.quota;

import io.thalweg.cli.grantee.SsoPrefix;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.value.Limits;
import io.thalweg.client.api.access.Quota;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg quota set}. */
@Command(
        name = "set",
        description = "Set quota limits for a user or client id; other limits are"
                + " unchanged. Limits apply per broker, not per cluster.")
final class QuotaSet implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final QuotaEntity entity = new QuotaEntity();

    @Option(
            names = "--produce",
            paramLabel = "RATE",
            description = "produce rate in bytes per second, such as 5MiB, or none")
    private @Nullable String produce;

    @Option(
            names = "--consume",
            paramLabel = "RATE",
            description = "consume rate in bytes per second, such as 5MiB, or none")
    private @Nullable String consume;

    @Option(names = "--connections", paramLabel = "N", description = "maximum concurrent connections, or none")
    private @Nullable String connections;

    QuotaSet(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (produce == null && consume == null && connections == null) {
            throw new IllegalArgumentException("specify a limit: --produce, --consume or --connections");
        }
        Quota alone = over(entity.withoutLimits());
        try (var client = cluster.connect("quota-set")) {
            SsoPrefix prefix = SsoPrefix.of(client);
            prefix.claimWarning(alone.user()).ifPresent(terminal::note);
            if (prefix.isMissingInRestriction(alone.user())) {
                terminal.note(SsoPrefix.warning(alone.user()));
            }
            Quota quota = cluster.await(client.access().listQuotas()).stream()
                    .filter(each -> each.withoutLimits().equals(alone.withoutLimits()))
                    .findAny()
                    .map(this::over)
                    .orElse(alone);
            cluster.await(client.access().setQuota(quota));
            output.print(terminal, () -> QuotaList.json(quota), () -> QuotaList.table(List.of(quota)));
        }
        return 0;
    }

    private Quota over(Quota old) {
        return old.produceBytesPerSecond(produce == null ? old.produceBytesPerSecond() : Limits.rate(produce))
                .fetchBytesPerSecond(consume == null ? old.fetchBytesPerSecond() : Limits.rate(consume))
                .connections(connections == null ? old.connections() : Limits.connections(connections));
    }
}
