package io.thalweg.cli.mirror;

import io.thalweg.cli.connection.Connection;
import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.copy.ClusterSchemas;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.CopyRunner;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TargetAccess;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetDefaults;
import io.thalweg.cli.copy.TargetOptions;
import io.thalweg.cli.copy.TargetSchemas;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.TransferSizes;
import io.thalweg.cli.copy.schedule.CopyMode;
import io.thalweg.cli.mirror.kafka.KafkaAccess;
import io.thalweg.cli.mirror.kafka.KafkaCluster;
import io.thalweg.cli.mirror.kafka.KafkaMirror;
import io.thalweg.cli.mirror.kafka.KafkaOptions;
import io.thalweg.cli.mirror.staging.MirrorTarget;
import io.thalweg.cli.mirror.staging.RetentionGuard;
import io.thalweg.cli.mirror.standby.AccessFollower;
import io.thalweg.cli.mirror.standby.MirrorFence;
import io.thalweg.cli.mirror.standby.MirrorMetrics;
import io.thalweg.cli.mirror.standby.MirrorTally;
import io.thalweg.cli.mirror.standby.StandbyOptions;
import io.thalweg.cli.option.DurationConverter;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.security.Profile;
import io.thalweg.metadata.model.TopicDefaults;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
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
    private final StandbyOptions standby = new StandbyOptions();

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
        try (MirrorMetrics metrics = standby.metrics(untilEnd);
                var report = new CopyReport(terminal::note, !untilEnd)) {
            RetryNotes retries = metrics.retryNotes(terminal::note);
            Outcome outcome;
            try (var tally = new MirrorTally(terminal, metrics, !untilEnd)) {
                outcome = from == null
                        ? mirrorKafka(report, tally, retries)
                        : mirrorThalweg(from, report, tally, retries);
            }
            print(outcome, report);
        } catch (ThalwegException e) {
            throw MirrorFence.explain(e);
        }
        return 0;
    }

    /** What a run with {@code --until-end} has done. */
    private record Outcome(long topics, long records, int groups, long shifted) {
        static Outcome of(Cut cut, MirrorTally tally, MirrorTarget target) {
            long topics = cut.logs().keySet().stream()
                    .map(log -> log.partition().topic())
                    .distinct()
                    .count();
            return new Outcome(
                    topics,
                    tally.records(),
                    cut.positions().size(),
                    target.cluster().shifted());
        }
    }

    private MirrorTarget target(ThalwegClient writer, CopyReport report, MirrorTally tally) {
        var job = new TargetCluster.Job(MirrorTarget.JOB, "", !kafka.isSource());
        var cluster = new TargetCluster(writer, options, job, report::note);
        if (!untilEnd) {
            cluster.disableLogRetries();
        }
        return new MirrorTarget(writer, cluster, topics, report, tally::completed);
    }

    private void followDefaults(
            MirrorTarget target, ThalwegClient writer, CopyReport report, Supplier<TopicDefaults> source) {
        var defaults = new TargetDefaults(writer.admin(), options, report);
        target.followDefaults(() -> defaults.copy(source.get(), topics.named().isEmpty()));
    }

    private Outcome mirrorKafka(CopyReport report, MirrorTally tally, RetryNotes retries) throws InterruptedException {
        var rules = new KafkaMirror.Rules(
                topics,
                options,
                losses(report),
                kafka.compression(),
                kafka.registry(options, timeout),
                kafka.withoutRules(),
                kafka.followsDeletions(),
                !untilEnd,
                output.json());
        try (KafkaCluster source = kafka.connect(timeout);
                ThalwegClient writer = connect(RetryNotes.Side.TARGET, to, retries)) {
            MirrorTarget target = target(writer, report, tally);
            followDefaults(target, writer, report, () -> source.topicDefaults(report));
            try (var mirror = new KafkaMirror(source, writer, target, rules, report, tally, terminal)) {
                var access = new KafkaAccess(source, writer, report::note);
                if (withAccess && !standby.followsAccess()) {
                    access.copy(WITHOUT_ACCESS);
                } else if (!standby.followsAccess()) {
                    access.reportOmitted();
                }
                AccessFollower follower = standby.followAccess(access, tally, untilEnd, retries, terminal::note);
                try (follower) {
                    return Outcome.of(
                            CopyRunner.run(new CopyMode(!untilEnd, 1), mirror, target, retries), tally, target);
                }
            }
        }
    }

    private Outcome mirrorThalweg(String cluster, CopyReport report, MirrorTally tally, RetryNotes retries)
            throws InterruptedException {
        kafka.requireUnused();
        try (ThalwegClient reader = connect(RetryNotes.Side.SOURCE, cluster, retries);
                ThalwegClient writer = connect(RetryNotes.Side.TARGET, to, retries)) {
            var source = new SourceCluster(reader);
            MirrorTarget target = target(writer, report, tally);
            followDefaults(
                    target,
                    writer,
                    report,
                    () -> new TopicDefaults(TargetDefaults.read(reader.admin()).effective()));
            if (withAccess && !standby.followsAccess()) {
                ExportedAccess access = source.access(WITHOUT_ACCESS);
                TargetAccess.check(writer, access, WITHOUT_ACCESS);
                TargetAccess.copy(writer, access, report::note);
            }
            var rules = new MirroredLog.Rules(
                    losses(report),
                    !noCompaction,
                    System::currentTimeMillis,
                    terminal::note,
                    new TransferSizes(System::nanoTime),
                    !untilEnd,
                    tally::copied);
            MirroredSchemas schemas = options.withSchemas()
                    ? new MirroredSchemas(
                            new ClusterSchemas(reader.schemas()),
                            TargetSchemas.forMirror(writer.schemas(), topics, report),
                            !untilEnd,
                            report,
                            terminal::note)
                    : null;
            var mirror = new Mirror(
                    source,
                    target,
                    options.withGroups(),
                    schemas,
                    topics,
                    rules,
                    report,
                    tally,
                    new RetentionGuard(writer.admin(), options, kafka.followsDeletions()));
            CopyMode mode = untilEnd ? CopyMode.ONCE : CopyMode.CONTINUOUS;
            AccessFollower follower = standby.followAccess(reader, writer, tally, untilEnd, retries, terminal::note);
            try (follower) {
                return Outcome.of(CopyRunner.run(mode, mirror, target, retries), tally, target);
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
    private ThalwegClient connect(RetryNotes.Side side, String cluster, RetryNotes retries) {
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
        try {
            return retries.watch(side, builder.connect());
        } catch (ThalwegException e) {
            throw ThalwegException.of(
                    e.reason(),
                    "cannot connect to the " + side.label() + ": " + e.getMessage(),
                    e.details(),
                    e.getCause());
        }
    }

    private void print(Outcome outcome, CopyReport report) {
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
                        outcome.shifted(),
                        "notCopied",
                        report.entries()),
                () -> Table.of("TOPICS", "NEW RECORDS", "GROUPS", "SHIFTED PARTITIONS")
                        .row(outcome.topics(), outcome.records(), outcome.groups(), outcome.shifted())
                        .text());
    }
}
