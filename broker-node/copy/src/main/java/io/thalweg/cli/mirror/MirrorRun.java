package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.AccessSync;
import io.thalweg.cli.copy.ClusterSchemas;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.CopyRunner;
import io.thalweg.cli.copy.CopySource;
import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.LevelCheck;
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
import io.thalweg.cli.mirror.kafka.RegistryConnection;
import io.thalweg.cli.mirror.staging.MirrorTarget;
import io.thalweg.cli.mirror.staging.RetentionGuard;
import io.thalweg.cli.mirror.standby.AccessRules;
import io.thalweg.cli.mirror.standby.ClusterAccessSync;
import io.thalweg.cli.mirror.standby.MirrorTally;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Assembles a mirror from a Thalweg or a Kafka cluster, and runs it. */
public record MirrorRun(Rules rules, Terminal terminal, CopyReport report, MirrorTally tally, RetryNotes retries) {

    private static final String WITHOUT_ACCESS = "omit --with-access";

    /** The options that apply to both kinds of source. */
    public record Rules(
            TopicChoice topics,
            TargetOptions target,
            AccessRules access,
            boolean continuous,
            boolean skipsLost,
            boolean compacts,
            boolean followsDeletions) {}

    /** What a run that is not continuous has done. */
    public record Outcome(long topics, long records, int groups, long shifted) {}

    /** @param json whether to print the status as lines of JSON on standard output */
    public Outcome fromKafka(
            KafkaCluster source,
            ThalwegClient writer,
            Compression compression,
            @Nullable RegistryConnection registry,
            boolean withoutSchemaRules,
            boolean json)
            throws InterruptedException {
        var kafkaRules = new KafkaMirror.Rules(
                rules.topics(),
                rules.target(),
                losses(),
                compression,
                registry,
                withoutSchemaRules,
                rules.followsDeletions(),
                rules.continuous(),
                json);
        var access = new KafkaAccess(source, writer, report::note);
        MirrorTarget target = target(writer, false, access::protection, () -> source.topicDefaults(report));
        try (var mirror = new KafkaMirror(source, writer, target, kafkaRules, report, tally, terminal)) {
            if (rules.access().copiesOnce()) {
                access.copy(WITHOUT_ACCESS);
            } else if (!rules.access().follows()) {
                access.reportOmitted();
            }
            return run(new CopyMode(rules.continuous(), 1), mirror, target, access);
        }
    }

    public Outcome fromThalweg(ThalwegClient reader, ThalwegClient writer) throws InterruptedException {
        var source = new SourceCluster(reader);
        MirrorTarget target = target(
                writer,
                true,
                () -> TargetAccess.protection(source.accessMode()),
                () -> new TopicDefaults(TargetDefaults.read(reader.admin()).effective()));
        if (rules.access().copiesOnce()) {
            source.requireLevel();
            ExportedAccess access = source.access(WITHOUT_ACCESS);
            TargetAccess.check(writer, access, WITHOUT_ACCESS);
            TargetAccess.copy(writer, access, report::note);
            ClusterAccessSync.markCopies(writer, access);
        }
        var logRules = new MirroredLog.Rules(
                losses(),
                rules.compacts(),
                System::currentTimeMillis,
                terminal::note,
                new TransferSizes(System::nanoTime),
                rules.continuous(),
                tally::copied);
        MirroredSchemas schemas = rules.target().withSchemas()
                ? new MirroredSchemas(
                        new ClusterSchemas(reader.schemas()),
                        TargetSchemas.forMirror(writer.schemas(), rules.topics(), report),
                        rules.continuous(),
                        report,
                        terminal::note)
                : null;
        var mirror = new Mirror(
                source,
                target,
                rules.target().withGroups(),
                schemas,
                rules.topics(),
                logRules,
                report,
                tally,
                new RetentionGuard(writer.admin(), rules.target(), rules.followsDeletions()));
        CopyMode mode = rules.continuous() ? CopyMode.CONTINUOUS : CopyMode.ONCE;
        return run(mode, mirror, target, new ClusterAccessSync(reader, writer, terminal::note));
    }

    private MirrorTarget target(
            ThalwegClient writer,
            boolean mayShift,
            Supplier<Optional<String>> sourceProtection,
            Supplier<TopicDefaults> sourceDefaults) {
        LevelCheck.require(writer.admin(), "target");
        TargetAccess.requireSecured(writer, rules.target(), sourceProtection);
        var job = new TargetCluster.Job(MirrorTarget.JOB, "", mayShift);
        var cluster = new TargetCluster(writer, rules.target(), job, report::note);
        if (rules.continuous()) {
            cluster.disableLogRetries();
        }
        var target = new MirrorTarget(writer, cluster, rules.topics(), report, tally::completed);
        var defaults = new TargetDefaults(writer.admin(), rules.target(), report);
        target.followDefaults(() -> {
            // The source may be secured, or the target opened, while the mirror runs.
            TargetAccess.requireSecured(writer, rules.target(), sourceProtection);
            defaults.copy(sourceDefaults.get(), rules.topics().named().isEmpty());
        });
        return target;
    }

    private Outcome run(CopyMode mode, CopySource source, MirrorTarget target, AccessSync access)
            throws InterruptedException {
        try (var _ = rules.access().follow(access, tally, rules.continuous(), retries, terminal::note)) {
            Cut cut = CopyRunner.run(mode, source, target, retries);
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

    /** A loss is also printed at once, because a run that resumes an interrupted one does not see it again. */
    private LossReport losses() {
        return new LossReport(rules.skipsLost(), text -> {
            if (!rules.continuous()) {
                terminal.note(text);
            }
            report.note(text);
        });
    }
}
