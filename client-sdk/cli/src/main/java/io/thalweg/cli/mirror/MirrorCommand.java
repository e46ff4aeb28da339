package io.thalweg.cli.mirror;

import io.thalweg.cli.connection.Connection;
import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.copy.ClusterSchemas;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TargetAccess;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.cli.copy.TargetOptions;
import io.thalweg.cli.copy.TargetQueues;
import io.thalweg.cli.copy.TargetSchemas;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.mirror.kafka.KafkaAccess;
import io.thalweg.cli.mirror.kafka.KafkaCluster;
import io.thalweg.cli.mirror.kafka.KafkaMirror;
import io.thalweg.cli.mirror.kafka.KafkaOptions;
import io.thalweg.cli.option.DurationConverter;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.security.Profile;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code thalweg mirror}. */
@Command(name = "mirror", description = MirrorCommand.DESCRIPTION)
public final class MirrorCommand implements Callable<Integer> {

    public static final String DESCRIPTION = "Continuously copy topics and consumer group offsets to another cluster.";

    private static final String WITHOUT_ACCESS = "omit --with-access";

    private final Terminal terminal;

    @Spec
    private @Nullable CommandSpec command;

    @Option(
            names = "--from",
            paramLabel = "CLUSTER",
            description = "the source cluster: HOST:PORT[,…], or a profile name or file")
    private @Nullable String from;

    @Mixin
    private final KafkaOptions kafka = new KafkaOptions();

    @Option(
            names = "--to",
            required = true,
            paramLabel = "CLUSTER",
            description = "the target cluster, in the same format as --from")
    private String to = "";

    @Option(names = "--until-end", description = "exit after copying the records that the source has now")
    private boolean untilEnd;

    @Option(names = "--with-access", description = "first copy users, tokens, ACLs and quotas; from Kafka, ACLs only")
    private boolean withAccess;

    @Option(
            names = "--skip-lost",
            description = "continue if the source deleted records or tombstones before they were copied")
    private boolean skipLost;

    @Option(names = "--no-compaction", description = "do not compact the target; compaction can shift offsets")
    private boolean noCompaction;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "how long to wait for a cluster (default: 10s to connect, 30s per request)")
    private @Nullable Duration timeout;

    @Mixin
    private final TopicChoice topics = new TopicChoice();

    @Mixin
    private final TargetOptions options = new TargetOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    private MirrorCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    public static CommandLine assemble(Terminal terminal) {
        return new CommandLine(new MirrorCommand(terminal));
    }

    @Override
    public Integer call() throws InterruptedException {
        if (kafka.isSource() == (from != null)) {
            throw new IllegalArgumentException("specify the source with either --from or --from-kafka");
        }
        try (var report = new CopyReport(terminal::note, !untilEnd)) {
            if (from == null) {
                mirrorKafka(report);
            } else {
                kafka.requireUnused();
                mirrorThalweg(from, report);
            }
        }
        return 0;
    }

    private void mirrorKafka(CopyReport report) throws InterruptedException {
        var rules = new KafkaMirror.Rules(
                topics,
                options,
                losses(report),
                kafka.compression(),
                kafka.registry(options, timeout),
                kafka.withoutRules());
        try (KafkaCluster source = kafka.connect(timeout);
                ThalwegClient writer = connect(to);
                var mirror = new KafkaMirror(source, writer, rules, report, terminal)) {
            var access = new KafkaAccess(source, writer, report::note);
            if (withAccess) {
                access.copy(WITHOUT_ACCESS);
            } else {
                access.reportOmitted();
            }
            if (untilEnd) {
                KafkaMirror.Outcome outcome = mirror.copyToEnd();
                print(new Mirror.Outcome(outcome.topics(), outcome.records(), outcome.groups()), 0, report);
            } else {
                mirror.follow(output.json());
            }
        }
    }

    private void mirrorThalweg(String cluster, CopyReport report) throws InterruptedException {
        try (ThalwegClient reader = connect(cluster);
                ThalwegClient writer = connect(to)) {
            var source = new SourceCluster(reader);
            if (withAccess) {
                ExportedAccess access = source.access(WITHOUT_ACCESS);
                TargetAccess.check(writer, access, WITHOUT_ACCESS);
                TargetAccess.copy(writer, access, report::note);
            }
            var target = new TargetCluster(writer, options, new TargetCluster.Job("mirror", "", true), report::note);
            TargetGroups.History history = (partition, offset, epoch) -> {
                UUID id = Objects.requireNonNull(target.logs().get(partition)).sourceTopicId();
                return source.isNoNewer(new LogName(partition, id), offset, epoch);
            };
            Mirror.Readers readers = options.withGroups()
                    ? new Mirror.Readers(
                            new TargetGroups(writer.copying(), target.logs(), history, report),
                            new TargetQueues(writer, target.logs(), true, report),
                            writer.admin())
                    : null;
            var rules = new MirroredLog.Rules(
                    losses(report),
                    !noCompaction,
                    System::currentTimeMillis,
                    terminal::note,
                    new TransferSizes(System::nanoTime));
            MirroredSchemas schemas = options.withSchemas()
                    ? new MirroredSchemas(
                            new ClusterSchemas(reader.schemas()),
                            TargetSchemas.forMirror(writer.schemas(), topics, report),
                            !untilEnd,
                            report,
                            terminal::note)
                    : null;
            var mirror = new Mirror(source, target, readers, schemas, topics, rules, report, terminal);
            if (untilEnd) {
                print(mirror.copyToEnd(), target.shifted(), report);
            } else {
                mirror.follow();
            }
        }
    }

    /** A loss is also printed at once, because a run that resumes an interrupted one does not see it again. */
    private LossReport losses(CopyReport report) {
        return new LossReport(skipLost, text -> {
            if (untilEnd) {
                terminal.note(text);
            }
            report.note(text);
        });
    }

    /** Variables and the current profile do not count: they cannot mean both clusters. */
    private ThalwegClient connect(String cluster) {
        Invocation invocation = Invocation.of(command);
        Connection connection = cluster.contains(":") && !cluster.contains("/")
                ? new Connection(Map.of(Profile.BOOTSTRAP, cluster), null)
                : Connection.of(invocation.profiles().find(cluster));
        if (connection.bootstrap().isEmpty()) {
            throw new IllegalArgumentException("'" + cluster + "' specifies no brokers");
        }
        ThalwegClientBuilder builder = connection.builder(invocation).clientId("thalweg-cli-mirror");
        if (timeout != null) {
            builder.connectTimeout(timeout).requestTimeout(timeout);
        }
        return builder.connect();
    }

    private void print(Mirror.Outcome outcome, long shifted, CopyReport report) {
        output.print(
                terminal,
                () -> Json.object(
                        "topics",
                        outcome.topics(),
                        "records",
                        outcome.records(),
                        "groups",
                        outcome.groups(),
                        "shiftedPartitions",
                        shifted,
                        "notCopied",
                        report.entries()),
                () -> Table.of("TOPICS", "NEW RECORDS", "GROUPS", "SHIFTED PARTITIONS")
                        .row(outcome.topics(), outcome.records(), outcome.groups(), shifted)
                        .text());
    }
}
