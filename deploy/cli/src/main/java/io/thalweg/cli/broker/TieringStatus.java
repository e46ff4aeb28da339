package io.thalweg.cli.broker;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.TieringView;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.TieringState;
import io.thalweg.client.api.admin.statistics.ClusterStatistics;
import io.thalweg.client.api.admin.statistics.StoreStatistics;
import io.thalweg.client.api.admin.statistics.TierStatistics;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.ToLongFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code thalweg cluster tiering status}. */
@Command(
        name = "status",
        description = "Show local and remote bytes, the upload backlog and the requests to the bucket.")
final class TieringStatus implements Callable<Integer> {

    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    private record Row(int broker, long localBytes, TierStatistics tier) {

        long requests(String operation) {
            return tier.requests().stream()
                    .filter(each -> each.operation().equals(operation))
                    .mapToLong(TierStatistics.Requests::count)
                    .sum();
        }

        long failures() {
            return tier.requests().stream()
                    .mapToLong(TierStatistics.Requests::failures)
                    .sum();
        }
    }

    TieringStatus(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("cluster-tiering")) {
            ClusterStatistics statistics = cluster.await(client.admin().describeStatistics());
            if (statistics.brokers().isEmpty()) {
                throw ThalwegException.of(ErrorReason.BROKER_NOT_READY, "no broker has reported its statistics");
            }
            List<Row> rows = new ArrayList<>();
            statistics.brokers().forEach(broker -> {
                long localBytes = broker.store().map(StoreStatistics::liveBytes).orElse(0L);
                broker.tier().ifPresent(tier -> rows.add(new Row(broker.brokerId(), localBytes, tier)));
            });
            List<String> warnings = warnings(statistics, rows);
            Optional<TieringState> state = TieringView.find(client.admin());
            output.print(terminal, () -> json(rows, state, warnings), () -> text(rows, state, warnings));
        }
        return 0;
    }

    private static List<String> warnings(ClusterStatistics statistics, List<Row> rows) {
        List<String> warnings = new ArrayList<>();
        new TreeMap<>(statistics.unavailable())
                .forEach((broker, error) -> warnings.add("the figures lack broker " + broker + ": " + error));
        for (Row row : rows) {
            row.tier().warnings().forEach(warning -> warnings.add("on broker " + row.broker() + ", " + warning));
        }
        return warnings;
    }

    private static Object json(List<Row> rows, Optional<TieringState> state, List<String> warnings) {
        Optional<TierStatistics> any = rows.stream().map(Row::tier).findFirst();
        return Json.object(
                "enabled",
                any.isPresent(),
                "location",
                any.map(TierStatistics::location).orElse(null),
                "tierId",
                any.map(TierStatistics::tierId).orElse(null),
                "brokers",
                rows.stream().map(TieringStatus::json).toList(),
                "movingTo",
                state.map(TieringView::movingTo).orElse(null),
                "backup",
                state.map(TieringView::backupJson).orElse(null),
                "warnings",
                warnings);
    }

    private static Object json(Row row) {
        var requests = Json.object();
        for (TierStatistics.Requests each : row.tier().requests()) {
            requests.put(
                    each.operation(),
                    Json.object("count", each.count(), "failures", each.failures(), "bytes", each.bytes()));
        }
        return Json.object(
                "broker", row.broker(),
                "localBytes", row.localBytes(),
                "remoteBytes", row.tier().remoteBytes(),
                "backlogBytes", row.tier().backlogBytes(),
                "requests", requests);
    }

    private static String text(List<Row> rows, Optional<TieringState> state, List<String> warnings) {
        if (rows.isEmpty()) {
            return "tiering is off; enable it with `thalweg cluster tiering enable s3://BUCKET/PATH`\n";
        }
        Table table = Table.of("BROKER", "LOCAL", "REMOTE", "BACKLOG", "PUT", "GET", "LIST", "DELETE", "FAILED");
        rows.forEach(row -> addSum(table, Integer.toString(row.broker()), List.of(row)));
        if (rows.size() > 1) {
            addSum(table, "total", rows);
        }
        TierStatistics any = rows.get(0).tier();
        var text =
                new StringBuilder("tiering to " + any.location() + " (tier id " + any.tierId() + ")\n" + table.text());
        state.map(TieringView::movingTo).ifPresent(target -> text.append("moving to " + target + "\n"));
        state.ifPresent(known -> text.append(TieringView.backup(known)).append('\n'));
        warnings.forEach(warning -> text.append("WARNING: ").append(warning).append('\n'));
        return text.toString();
    }

    private static void addSum(Table table, String title, List<Row> rows) {
        table.row(
                title,
                Amount.bytes(sum(rows, Row::localBytes)),
                Amount.bytes(sum(rows, row -> row.tier().remoteBytes())),
                Amount.bytes(sum(rows, row -> row.tier().backlogBytes())),
                sum(rows, row -> row.requests("put")),
                sum(rows, row -> row.requests("get")),
                sum(rows, row -> row.requests("list")),
                sum(rows, row -> row.requests("delete")),
                sum(rows, Row::failures));
    }

    private static long sum(List<Row> rows, ToLongFunction<Row> figure) {
        return rows.stream().mapToLong(figure).sum();
    }
}
