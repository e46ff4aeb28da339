package io.thalweg.cli.backup.command;

import io.thalweg.cli.copy.LevelCheck;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TopicChoice;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.TierOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.TieringView;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.TieringState;
import io.thalweg.metadata.model.TierConfig;
import io.thalweg.metadata.model.TopicConfig;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg backup enable}. */
@Command(
        name = "enable",
        description = "Back up the cluster continuously to the tier's location. With LOCATION, also enable tiering.")
final class BackupEnable implements Callable<Integer> {

    private static final int MAX_NAMED_TOPICS = 10;

    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "LOCATION", arity = "0..1", description = TierOptions.LOCATION)
    private @Nullable String location;

    @Mixin
    private final TierOptions tier = new TierOptions();

    @Option(names = "--wait", description = "return when the backup has everything that was written before")
    private boolean await;

    BackupEnable(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws InterruptedException {
        if (location == null && tier.isGiven()) {
            throw new IllegalArgumentException("--s3-endpoint and --s3-region need a LOCATION");
        }
        try (var client = cluster.connect("backup")) {
            Admin admin = client.admin();
            LevelCheck.require(admin, "cluster");
            if (location != null) {
                cluster.await(admin.enableTiering(location, tier.endpoint(location), tier.region(location)))
                        .warnings()
                        .forEach(terminal::note);
            }
            TieringState enabled = cluster.await(admin.enableBackup());
            noteScope(new SourceCluster(client).topics(TopicChoice.ALL));
            Instant after = enabled.now();
            TieringState state = TieringView.await(
                    admin,
                    terminal,
                    enabled,
                    now -> !await
                            || !now.backupEnabled()
                            || now.backupTime().filter(after::isBefore).isPresent());
            if (!state.backupEnabled()) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        "INVALID_REQUEST",
                        "the continuous backup was disabled meanwhile",
                        "enable it again");
            }
            output.print(terminal, () -> TieringView.json(state), () -> TieringView.backup(state) + "\n");
        }
        return 0;
    }

    /** Tiering and the backup store records in the same bucket. */
    private void noteScope(List<TopicShape> topics) {
        note(
                topics,
                topic -> topic.isBackedUp() && stopsTiering(topic),
                "the backup stores these topics in the bucket although they are not tiered; to keep one out, also set "
                        + TopicConfig.BACKUP_ENABLE + "=false");
        String excluded = "the backup omits these topics, which have " + TopicConfig.BACKUP_ENABLE + "=false";
        Predicate<TopicShape> local = topic -> !"true".equals(topic.config().get(TierConfig.ENABLE))
                || stopsTiering(topic)
                || topic.isCompacted()
                || topic.isIndexed();
        note(
                topics,
                topic -> !topic.isBackedUp() && local.test(topic),
                excluded + "; records that were uploaded earlier stay in the bucket until they expire");
        note(
                topics,
                topic -> !topic.isBackedUp() && !local.test(topic),
                excluded + ", but tiering still uploads them, because they have " + TierConfig.ENABLE + "=true");
    }

    private static boolean stopsTiering(TopicShape topic) {
        return "false".equals(topic.config().get(TierConfig.ENABLE))
                || "true".equals(topic.config().get(TierConfig.COPY_DISABLE));
    }

    private void note(List<TopicShape> topics, Predicate<TopicShape> kind, String text) {
        List<String> names =
                topics.stream().filter(kind).map(TopicShape::name).sorted().toList();
        if (!names.isEmpty()) {
            int named = Math.min(names.size(), MAX_NAMED_TOPICS);
            terminal.note(text + ": " + String.join(", ", names.subList(0, named))
                    + (named < names.size() ? " and " + (names.size() - named) + " more" : ""));
        }
    }
}
