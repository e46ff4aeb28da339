package io.thalweg.cli.backup.command;

import io.thalweg.cli.backup.Backups;
import io.thalweg.cli.backup.ErasedRecords;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.TopicSplit;
import io.thalweg.client.api.keys.ErasureStatus;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.objectstore.RequestLimits;
import io.thalweg.objectstore.StoreLocation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg erasure}. */
@Command(
        name = "erasure",
        description = "Show where the records of an erased key remain: on brokers, and in backups."
                + " Exits with 1 while a broker may have them.")
public final class ErasureCommand implements Callable<Integer> {
    private record Backup(String store, String id, int cuts, String time) {}

    private record Report(boolean complete, List<ErasureStatus.Broker> brokers, List<Backup> backups) {}

    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the topic")
    private String topic = "";

    @Parameters(index = "1", paramLabel = "PARTITION", description = "the partition that `thalweg erase` printed")
    private int partition;

    @Parameters(index = "2", paramLabel = "OFFSET", description = "the offset that `thalweg erase` printed")
    private long offset;

    @Option(
            names = "--store",
            paramLabel = "STORE",
            description = "a directory or s3://BUCKET[/PREFIX] with backups to check; may be repeated")
    private List<String> stores = new ArrayList<>();

    private ErasureCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine assemble(Terminal terminal) {
        return new CommandLine(new ErasureCommand(terminal));
    }

    @Override
    public Integer call() {
        ErasureStatus status;
        Map<Integer, Long> fences;
        try (ThalwegClient client = cluster.connect("erasure")) {
            status = client.keys(topic, Serdes.bytes(), Serdes.bytes()).describeErasure(partition, offset);
            fences = stores.isEmpty() ? Map.of() : formerEnds(client, status);
        }
        var report = new Report(status.isComplete(), status.brokers(), backups(status, fences));
        output.print(terminal, () -> json(report), () -> text(report));
        if (!report.complete()) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "ERASURE_PENDING",
                    "a broker may still have the records",
                    "repeat the command later; storage.erase.after limits the time, and every broker must be running");
        }
        return 0;
    }

    /** The splits outlast the marks, which retention can delete. */
    private Map<Integer, Long> formerEnds(ThalwegClient client, ErasureStatus status) {
        Map<Integer, Long> fences = new HashMap<>(status.marks());
        int child = partition;
        for (TopicSplit split :
                cluster.await(client.admin().listTopicSplits(topic)).reversed()) {
            if (child >= split.formerCount() && child < split.count()) {
                child %= split.formerCount();
                long fence = split.fences().get(child);
                fences.put(child, fence < 0 ? Long.MAX_VALUE : fence);
            }
        }
        return fences;
    }

    private List<Backup> backups(ErasureStatus status, Map<Integer, Long> fences) {
        var records = new ErasedRecords(
                new TopicPartition(topic, partition),
                status.topicId(),
                offset,
                status.removed().orElse(null),
                fences);
        Map<String, String> environment = cluster.invocation().environment();
        List<Backup> found = new ArrayList<>();
        for (String place : stores) {
            var location = new StoreLocation(place, "", "").resolved(environment);
            records.in(new Backups(location.open(environment, null, RequestLimits.COMMAND), environment))
                    .forEach(each -> found.add(new Backup(
                            place, each.id(), each.cuts(), each.time().toString())));
        }
        return found;
    }

    private static Object json(Report report) {
        var brokers = report.brokers().stream()
                .map(each -> Json.object(
                        "id",
                        each.id(),
                        "replica",
                        each.replica(),
                        "stage",
                        each.stage().name()));
        var backups = report.backups().stream()
                .map(each ->
                        Json.object("store", each.store(), "id", each.id(), "cuts", each.cuts(), "time", each.time()));
        return Json.object("complete", report.complete(), "brokers", brokers.toList(), "backups", backups.toList());
    }

    private String text(Report report) {
        Table brokers = Table.of("BROKER", "REPLICA", "RECORDS");
        report.brokers().forEach(each -> brokers.row(each.id(), each.replica() ? "yes" : "no", text(each.stage())));
        Table backups = Table.of("STORE", "BACKUP", "CUTS", "TIME");
        report.backups()
                .forEach(each ->
                        backups.row(each.store(), each.id(), each.cuts() == 0 ? "-" : each.cuts(), each.time()));
        String held = report.backups().isEmpty()
                ? "no backup in these stores has the records\n"
                : "these backups may have the records:\n" + backups.text();
        return brokers.text() + "\n" + (stores.isEmpty() ? "backups were not checked; add --store\n" : held)
                + "to check a standby, run this command against it\n";
    }

    private static String text(ErasureStatus.Stage stage) {
        return switch (stage) {
            case UNKNOWN -> "unknown, the broker does not respond";
            case IN_LOG -> "in the log";
            case IN_FILES -> "deleted, but possibly in files";
            case ERASED -> "erased";
        };
    }
}
