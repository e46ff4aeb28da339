package io.thalweg.cli.backup.command;

import io.thalweg.cli.backup.Attachments;
import io.thalweg.cli.backup.Backups;
import io.thalweg.cli.backup.ExpiredRecords;
import io.thalweg.cli.backup.LaterErasures;
import io.thalweg.cli.backup.Manifest;
import io.thalweg.cli.backup.Omissions;
import io.thalweg.cli.backup.Restore;
import io.thalweg.cli.backup.RestoreSource;
import io.thalweg.cli.backup.RestoredNumbers;
import io.thalweg.cli.backup.SourceFinder;
import io.thalweg.cli.backup.store.StoreOptions;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.LevelCheck;
import io.thalweg.cli.copy.Numbering;
import io.thalweg.cli.copy.RenamedTopics;
import io.thalweg.cli.copy.SchemaIndex;
import io.thalweg.cli.copy.TargetAccess;
import io.thalweg.cli.copy.TargetCluster;
import io.thalweg.cli.copy.TargetDefaults;
import io.thalweg.cli.copy.TargetOptions;
import io.thalweg.cli.copy.TargetSchemas;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.command.CopyOptions;
import io.thalweg.cli.copy.command.NumberingOptions;
import io.thalweg.cli.copy.command.TopicOptions;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.PastTimeConverter;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Progress;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.metadata.model.RetentionHold;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.objectstore.StoreLocation;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg backup restore}. */
@Command(
        name = "restore",
        description =
                "Restore a backup, a cut or a tier into a running cluster. Run it again to resume an interrupted restore.")
final class BackupRestore implements Callable<Integer> {

    private static final String JOB_PREFIX = "restore-";

    private final Terminal terminal;

    @CommandLine.Spec
    private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

    @Mixin
    private final StoreOptions store = new StoreOptions();

    @Option(names = "--id", paramLabel = "ID", description = "the ID of a backup or a cut (default: the newest)")
    private @Nullable String id;

    @Option(
            names = "--tier",
            paramLabel = "ID",
            description = "the tier ID, if several clusters have tiered to the store")
    private @Nullable String tier;

    @Option(
            names = "--deleted-since",
            paramLabel = "TIME",
            converter = PastTimeConverter.class,
            description = "restore from a tier, including the topics and records that were deleted since this time,"
                    + " such as 2h or 2026-11-22T08:00:00Z")
    private @Nullable Instant deletedSince;

    @Option(
            names = "--as-of",
            paramLabel = "TIME",
            converter = PastTimeConverter.class,
            description =
                    "restore the last cut of the continuous backup before this time, such as 2h or 2026-11-22T08:00:00Z")
    private @Nullable Instant asOf;

    @Option(
            names = "--attach",
            description =
                    "let the brokers read tiered records from STORE while they copy them, and fail if they cannot (default for a cut: attach if possible)")
    private boolean attach;

    @Option(
            names = "--replay",
            description = "copy all tiered records now, so that the cluster does not need STORE afterward")
    private boolean replay;

    @Option(
            names = "--s3-env-prefix",
            paramLabel = "PREFIX",
            description = "with OLD_, brokers use OLD_AWS_ACCESS_KEY_ID and so on to read attached records")
    private String envPrefix = "";

    @Option(
            names = "--skip-damaged",
            description = "skip missing or corrupt tier segments, and unreadable states that may have erasures")
    private boolean skipDamaged;

    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "add this prefix to the names of topics and their subjects")
    private String prefix = "";

    @Option(
            names = "--allow-shift",
            description =
                    "if a leader change has used an offset, shift" + " records to higher offsets instead of failing")
    private boolean allowShift;

    @Mixin
    private final CopyOptions copyOptions = new CopyOptions();

    @Option(names = "--without-access", description = "exclude users, tokens, ACLs and quotas")
    private boolean withoutAccess;

    @Mixin
    private final NumberingOptions numberingOptions = new NumberingOptions();

    @Mixin
    private final TopicOptions topicOptions = new TopicOptions();

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    private TopicChoice topics = TopicChoice.ALL;
    private TargetOptions options = TargetOptions.NONE;
    private Numbering numbering = new Numbering(false, false, 0);

    BackupRestore(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        topics = topicOptions.choice();
        options = copyOptions.target();
        numbering = numberingOptions.numbering(false);
        return restore(new Backups(store.open(), store.environment()));
    }

    private int restore(Backups backups) throws InterruptedException {
        RestoreSource source = find(backups);
        Manifest whole = source.manifest();
        if (id == null && deletedSince == null && !source.isCut()) {
            Omissions.ofRestore(backups, whole, topics::has).ifPresent(terminal::note);
        }
        topics.requireIn(
                whole.topicNames(),
                (source.isCut() ? "the " : "backup ") + BackupView.label(whole),
                "check the name; for a deleted topic, select an earlier state with --as-of, --id or --deleted-since");
        var expired = new ExpiredRecords(source, Instant.now(), options::overrides, deletedSince != null);
        Manifest manifest = expired.hold(whole.only(topics::has));
        ExportedAccess access = restoresAccess() ? whole.access() : null;
        requireContent(source, manifest, access);
        List<String> held =
                expired.heldIn(manifest).stream().map(prefix::concat).toList();
        try (var client = cluster.connect("restore");
                var report = new CopyReport(terminal::note, false)) {
            LevelCheck.require(client.admin(), "target");
            TargetAccess.requireSecured(client, options, () -> TargetAccess.protection(whole.accessMode()));
            RenamedTopics.requireSameDenials(client.access(), manifest.topicNames(), prefix);
            if (access != null) {
                TargetAccess.check(client, access, "add --without-access");
            }
            var target = new TargetCluster(client, options, job(manifest), report::note);
            var erasures = LaterErasures.find(source, manifest, client, skipDamaged, terminal::note);
            target.attachWith(attachments(source, erasures, client));
            target.blockProducers();
            reportUnusedQueues(whole, manifest, report);
            source.omissions(topics::has).forEach(report::note);
            TargetSchemas schemas =
                    options.withSchemas() ? TargetSchemas.forRestore(client.schemas(), topics, prefix, report) : null;
            var numbers = new RestoredNumbers(source, prefix, numbering);
            numbers.skipSchemas(schemas);
            var selection =
                    new Restore.Selection(manifest, options.withGroups() && deletedSince == null, schemas, erasures);
            boolean complete;
            int attached;
            try (Progress progress = terminal.progress("restore", source.bytes(manifest))) {
                var restore = new Restore(
                        source, selection, client, target, report, progress::to, terminal::note, skipDamaged);
                complete = restore.run();
                attached = restore.attached().size();
            }
            noteAttachments(attached);
            numbers.skipOffsets(client, target, terminal::note);
            target.admitProducers(List.copyOf(manifest.topicNames()), report);
            restoreDefaults(whole, client, report);
            // Last, so that applications get in only when all is there.
            restoreAccess(access, complete, client, report);
            if (!held.isEmpty()) {
                terminal.note(RetentionHold.describe(held));
            }
            report.requireComplete();
            target.dropCheckpoints();
            terminal.note(numbering.describe(RestoredNumbers.RENAMED));
            print(source, manifest, access != null, target.shifted(), attached, held, report);
        }
        return 0;
    }

    private static void restoreAccess(
            @Nullable ExportedAccess access, boolean complete, ThalwegClient client, CopyReport report) {
        if (access != null && complete) {
            TargetAccess.copy(client, access, report::note);
        } else if (access != null) {
            report.note("users, ACLs and quotas are not restored until all selected topics are complete");
        }
    }

    private void restoreDefaults(Manifest whole, ThalwegClient client, CopyReport report) {
        if (deletedSince == null && prefix.isEmpty()) {
            new TargetDefaults(client.admin(), options, report)
                    .copy(whole.topicDefaults(), topics.named().isEmpty());
        }
    }

    /** Whoever brings back single topics does not want deleted users and revoked tokens back. */
    private boolean restoresAccess() {
        return !withoutAccess && deletedSince == null && topics.named().isEmpty() && prefix.isEmpty();
    }

    private void noteAttachments(int attached) {
        if (attached > 0) {
            String place = store.location().place();
            terminal.note("tiered records are attached: keep " + place
                    + " until `thalweg cluster tiering status` shows no warning that it is needed");
        }
    }

    private RestoreSource find(Backups backups) {
        if (Stream.of(id, asOf, deletedSince).filter(Objects::nonNull).count() > 1) {
            throw new CommandLine.ParameterException(
                    spec.commandLine(), "Specify only one of --id, --as-of and --deleted-since.");
        }
        if (attach && replay) {
            throw new CommandLine.ParameterException(spec.commandLine(), "Specify either --attach or --replay.");
        }
        if (deletedSince != null) {
            // An age would select other catalogs later.
            terminal.note(
                    "to resume this restore, use --deleted-since " + deletedSince.truncatedTo(ChronoUnit.SECONDS));
            return RestoreSource.withDeleted(backups, tier, deletedSince, topics::has, terminal::note);
        }
        var finder = new SourceFinder(backups, tier, topics::has, terminal::note);
        if (asOf == null) {
            return finder.find(id, new Target());
        }
        RestoreSource source = finder.asOf(asOf);
        // An age would select another cut later.
        terminal.note("to resume this restore, use --as-of " + source.manifest().began());
        return source;
    }

    private final class Target implements SourceFinder.Target {
        @Override
        public boolean hasId(String clusterId) {
            try (var client = cluster.connect("restore")) {
                return client.clusterId().equals(clusterId);
            }
        }

        @Override
        public Optional<String> interrupted() {
            try (var client = cluster.connect("restore")) {
                return TargetCluster.unfinishedJob(
                                client.copying(), name -> name.matches(JOB_PREFIX + ".+" + jobSuffix()))
                        .map(name -> name.substring(JOB_PREFIX.length(), name.lastIndexOf('-')));
            }
        }
    }

    private Attachments attachments(RestoreSource source, LaterErasures erasures, ThalwegClient client) {
        Attachments.Mode mode = Attachments.Mode.NEVER;
        if (attach) {
            mode = Attachments.Mode.ALWAYS;
        } else if (source.isCut() && !replay) {
            mode = Attachments.Mode.IF_POSSIBLE;
        }
        StoreLocation at = store.location();
        return new Attachments(
                source,
                erasures,
                () -> new TierLocation(at.place(), at.endpoint(), at.region(), envPrefix),
                mode,
                client,
                terminal::note);
    }

    private void reportUnusedQueues(Manifest whole, Manifest selected, CopyReport report) {
        whole.queues().forEach((name, queue) -> {
            if (options.withGroups()
                    && queue.startOffsets().isEmpty()
                    && !selected.queues().containsKey(name)) {
                report.note("the settings of queue " + Words.printable(name)
                        + " are not restored, because it has read none of the selected topics");
            }
        });
    }

    /** Restoring no topic must not look like a success, unless the backup consists of users, ACLs or schemas only. */
    private void requireContent(RestoreSource source, Manifest selected, @Nullable ExportedAccess access) {
        Manifest whole = source.manifest();
        if (whole.reducedAt() != null && topics.named().isEmpty()) {
            throw nothingSelected(
                    "pruning has reduced backup " + whole.id() + " to the topics that no later backup contains",
                    "select them with --topic, such as --topic '*', or restore a complete backup from `thalweg backup list`");
        }
        if (!selected.topics().isEmpty()) {
            return;
        }
        if (!whole.topics().isEmpty()) {
            throw nothingSelected(
                    "--topic and --exclude select none of the topics of backup " + whole.id(), "check these options");
        }
        if ((access == null || access.encoded().isEmpty())
                && (!options.withSchemas() || new SchemaIndex(source.schemas()).isEmpty())) {
            throw nothingSelected(
                    "backup " + whole.id() + " contains no topic",
                    "select another backup with --id; `thalweg backup list` shows them");
        }
    }

    private static CommandFailure nothingSelected(String cause, String remedy) {
        return new CommandFailure(ExitCode.NOT_FOUND, "NOTHING_SELECTED", cause + ", so nothing was restored", remedy);
    }

    /** The same for a repeated command, also if it leaves out more. */
    private TargetCluster.Job job(Manifest manifest) {
        return new TargetCluster.Job(JOB_PREFIX + manifest.id() + jobSuffix(), prefix, allowShift);
    }

    private String jobSuffix() {
        return "-" + Integer.toHexString(Objects.hash(prefix, topics.named()))
                + (deletedSince == null ? "" : "-" + deletedSince.getEpochSecond());
    }

    private void print(
            RestoreSource source,
            Manifest manifest,
            boolean access,
            long shifted,
            int attached,
            List<String> held,
            CopyReport report) {
        source.pointInTime().ifPresent(time -> terminal.note(Omissions.ofLaterChanges(time, manifest.topicNames())));
        long bytes = source.bytes(manifest);
        int count = manifest.topics().size();
        int groups = options.withGroups() ? manifest.groupCount() : 0;
        output.print(
                terminal,
                () -> Json.object(
                        "id",
                        manifest.id(),
                        "topics",
                        count,
                        "groups",
                        groups,
                        "access",
                        access,
                        "bytes",
                        bytes,
                        "shiftedPartitions",
                        shifted,
                        "offsets",
                        numbering.outcome(),
                        "pointInTime",
                        source.pointInTime().map(Instant::toString).orElse(null),
                        "attachedTopics",
                        attached,
                        "heldTopics",
                        held,
                        "notCopied",
                        report.entries()),
                () -> Table.of("RESTORED", "TOPICS", "GROUPS", "ACCESS", "SIZE", "SHIFTED PARTITIONS")
                        .row(
                                BackupView.label(manifest),
                                count,
                                groups,
                                Words.yesOrNo(access),
                                Amount.bytes(bytes),
                                shifted)
                        .text());
    }
}
