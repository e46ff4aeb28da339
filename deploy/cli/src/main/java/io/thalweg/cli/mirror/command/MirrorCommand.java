package io.thalweg.cli.mirror.command;

import io.thalweg.cli.connection.Connection;
import io.thalweg.cli.connection.Invocation;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.cli.copy.command.CopyOptions;
import io.thalweg.cli.copy.command.TopicOptions;
import io.thalweg.cli.mirror.MirrorRun;
import io.thalweg.cli.mirror.MirrorRun.Outcome;
import io.thalweg.cli.mirror.kafka.KafkaCluster;
import io.thalweg.cli.mirror.kafka.RegistryConnection;
import io.thalweg.cli.mirror.standby.MirrorFence;
import io.thalweg.cli.mirror.standby.MirrorMetrics;
import io.thalweg.cli.mirror.standby.MirrorTally;
import io.thalweg.cli.option.DurationConverter;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.security.Profile;
import java.time.Duration;
import java.util.Map;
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

    @Option(names = "--only-visible", description = "omit the topics and groups that the user may not describe")
    private boolean onlyVisible;

    @Option(names = "--no-compaction", description = "do not compact the target; compaction can shift offsets")
    private boolean noCompaction;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            converter = DurationConverter.class,
            description = "how long to wait for a cluster (default: 10s to connect, 30s per request)")
    private @Nullable Duration timeout;

    @Mixin
    private final TopicOptions topics = new TopicOptions();

    @Mixin
    private final CopyOptions options = new CopyOptions();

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
                var run = new MirrorRun(rules(), terminal, report, tally, retries);
                outcome = from == null ? mirrorKafka(run) : mirrorThalweg(from, run);
            }
            print(outcome, report);
        } catch (ThalwegException e) {
            throw MirrorFence.explain(e);
        }
        return 0;
    }

    private MirrorRun.Rules rules() {
        return new MirrorRun.Rules(
                topics.choice(onlyVisible),
                options.target(),
                standby.access(withAccess),
                !untilEnd,
                skipLost,
                !noCompaction,
                kafka.followsDeletions());
    }

    private Outcome mirrorKafka(MirrorRun run) throws InterruptedException {
        RegistryConnection registry = kafka.registry(options.target(), timeout);
        try (KafkaCluster source = kafka.connect(timeout);
                ThalwegClient writer = connect(RetryNotes.Side.TARGET, to, run.retries())) {
            return run.fromKafka(source, writer, kafka.compression(), registry, kafka.withoutRules(), output.json());
        }
    }

    private Outcome mirrorThalweg(String cluster, MirrorRun run) throws InterruptedException {
        kafka.requireUnused();
        try (ThalwegClient reader = connect(RetryNotes.Side.SOURCE, cluster, run.retries());
                ThalwegClient writer = connect(RetryNotes.Side.TARGET, to, run.retries())) {
            return run.fromThalweg(reader, writer);
        }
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
