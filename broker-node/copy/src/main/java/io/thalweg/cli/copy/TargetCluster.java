package io.thalweg.cli.copy;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.TopicAlteration;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.Copying;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.client.api.copy.StoredLogs;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The cluster that a restore or a mirror writes: its topics, and the checkpoints of their logs. For one thread. */
public final class TargetCluster {

    /**
     * What tells one copy from another.
     *
     * @param name its checkpoints are the positions of a group that is called after it
     * @param prefix stands before the names of its topics
     * @param mayShift whether a record whose offset is taken may get a higher one
     */
    public record Job(String name, String prefix, boolean mayShift) {

        String group() {
            return SourceCluster.CHECKPOINT_GROUPS + name;
        }
    }

    private final TransferSizes sizes = new TransferSizes(System::nanoTime);
    private final ThalwegClient client;
    private final Copying copying;
    private final TargetOptions options;
    private final Job job;
    private final Consumer<String> notes;

    /** By the partition of the source. */
    private final Map<TopicPartition, TargetLog> logs = new ConcurrentHashMap<>();

    private final Map<TopicPartition, CommittedOffset> saved = new HashMap<>();
    /** The topics whose new settings the target has rejected, by name. An outdated queue there may be the cause. */
    private final Map<String, Postponed> postponed = new ConcurrentHashMap<>();

    private final TargetSplits splits;
    private StoredLogs storedLogs;
    private @Nullable TopicHistories histories;

    /** Whether the target is known to have a copy of one of the source's topics. */
    private boolean resumes;

    private boolean blocksProducers;

    /** The attached topics that still have provisional settings, by the name in the source. */
    private final Map<String, TopicShape> attached = new ConcurrentHashMap<>();

    public TargetCluster(ThalwegClient client, TargetOptions options, Job job, Consumer<String> notes) {
        this.client = client;
        this.copying = client.copying();
        this.storedLogs = copying;
        this.splits = new TargetSplits(client, logs);
        this.options = options;
        this.job = job;
        this.notes = notes;
    }

    /** The name of a matching {@link Job} that has checkpoints in topics that still exist. */
    public static Optional<String> unfinishedJob(Copying target, Predicate<String> matches) {
        Map<String, UUID> topics =
                target.topics().stream().collect(Collectors.toMap(TopicSummary::name, TopicSummary::topicId));
        return (topics.isEmpty() ? List.<String>of() : target.groups())
                .stream()
                        .filter(group -> group.startsWith(SourceCluster.CHECKPOINT_GROUPS))
                        .map(group -> group.substring(SourceCluster.CHECKPOINT_GROUPS.length()))
                        .filter(matches)
                        .filter(name -> !target.positions(SourceCluster.CHECKPOINT_GROUPS + name, topics)
                                .isEmpty())
                        .max(String::compareTo);
    }

    private record Postponed(TopicShape source, RejectedException cause) {}

    /** The topics of the wanted names that the target has already. */
    private record Present(Map<String, TopicShape> topics, Map<TopicPartition, CommittedOffset> checkpoints) {}

    /**
     * Makes the logs that {@link #prepare} opens from now on fail at the first transient failure. A continuous copy
     * retries them itself, and serves the other logs meanwhile.
     */
    public void disableLogRetries() {
        storedLogs = copying.withoutRetries();
    }

    /** Lets {@link #prepare} attach the topics that it creates. {@link #release} completes them. */
    public void attachWith(TopicHistories source) {
        histories = source;
    }

    /** Makes the topics that {@link #prepare} begins to fill reject producers until {@link #admitProducers}. */
    public void blockProducers() {
        blocksProducers = Workers.await(client.admin().describeFeatures()).finalised() >= FeatureLevel.RESTORING_TOPICS;
    }

    /** Opens the topics that are not set aside. Call it before {@link #dropCheckpoints}, so that it resumes. */
    public void admitProducers(List<String> sourceNames, CopyReport report) {
        Workers.each(blocksProducers ? sourceNames : List.<String>of(), source -> {
            String name = job.prefix() + source;
            if (report.isIncomplete(source)) {
                report.note("topic " + name + " rejects producers until the restore is resumed, or you run"
                        + " `thalweg topic alter " + name + " --reset " + TopicConfig.RESTORING + "`");
            } else {
                Workers.await(client.admin().alterTopic(TopicAlteration.of(name).reset(TopicConfig.RESTORING)));
            }
        });
    }

    /** The names in the source of the attached topics that await {@link #release}. */
    public Set<String> attached() {
        return new TreeSet<>(attached.keySet());
    }

    /** Gives attached topics their final settings. */
    public void release(Set<String> names) {
        Workers.each(names, name -> {
            TopicShape source = requireNonNull(attached.remove(name));
            alter(source, TopicShape.of(Workers.await(client.admin().describeTopicWithDefaults(nameOf(source)))));
        });
    }

    private boolean isProvisional(TopicShape found) {
        return histories != null && histories.isProvisional(found);
    }

    public TargetSplits splits() {
        return splits;
    }

    /** The access that the logs use. */
    public StoredLogs storedLogs() {
        return storedLogs;
    }

    /** Fails as {@link #prepare} would, and changes nothing. */
    public void check(List<TopicShape> sources) {
        inspect(sources, null);
    }

    /** @param report receives the topics that are in the way; null if they prevent the copy */
    private Present inspect(List<TopicShape> sources, @Nullable CopyReport report) {
        Set<String> names = copying.topics().stream().map(TopicSummary::name).collect(Collectors.toSet());
        Map<String, TopicShape> existing = new HashMap<>();
        new SourceCluster(client)
                .describe(sources.stream()
                        .map(this::nameOf)
                        .filter(names::contains)
                        .toList())
                .forEach(topic -> existing.put(topic.name(), topic));
        Map<TopicPartition, CommittedOffset> checkpoints = new ConcurrentHashMap<>(
                existing.isEmpty() ? Map.of() : copying.positions(job.group(), TopicShape.ids(existing.values())));
        Map<String, RuntimeException> obstacles = new ConcurrentSkipListMap<>();
        Workers.each(sources, source -> {
            try {
                requireRoom(source, existing.get(nameOf(source)), checkpoints);
            } catch (CommandFailure | RejectedException e) {
                obstacles.put(source.name(), e);
            }
        });
        resumes |= sources.stream().anyMatch(source -> {
            Checkpoint first = Checkpoint.of(checkpoints.get(new TopicPartition(nameOf(source), 0)));
            return first != null && first.source().equals(source.id().toString());
        });
        // Otherwise the clusters may be swapped, or the source may have been installed again.
        if (report != null && resumes) {
            obstacles.forEach(report::setAside);
            return new Present(existing, checkpoints);
        }
        obstacles.forEach(
                (topic, cause) -> notes.accept("topic " + topic + " prevents the copy: " + cause.getMessage()));
        obstacles.values().stream().findFirst().ifPresent(Workers::rethrow);
        return new Present(existing, checkpoints);
    }

    /** Creates, grows and alters topics to be like these. If one is in the way, nothing is changed. */
    public void prepare(List<TopicShape> sources) {
        Present present = inspect(sources, null);
        Workers.each(sources, source -> prepare(source, present));
        // Before the first record: a log with records and no checkpoint is somebody else's.
        saveCheckpoints();
    }

    /** As {@link #prepare}, for a mirror. Once it has begun, it sets aside the topics that it cannot prepare. */
    public void prepareOthers(List<TopicShape> sources, CopyReport report) {
        Present present = inspect(sources, report);
        Workers.each(
                sources.stream()
                        .filter(source -> !report.isIncomplete(source.name()))
                        .toList(),
                source -> report.tryTopic(source.name(), () -> prepare(source, present)));
        saveCheckpoints();
        resumes |= !logs.isEmpty();
    }

    private void prepare(TopicShape source, Present present) {
        TopicShape found = present.topics().get(nameOf(source));
        if (found == null && attach(source)) {
            return;
        }
        if (found != null) {
            dropIndexToGrow(source, found);
            splits.declare(source, found.name(), found.partitions(), found.splits());
        }
        UUID id;
        if (found == null) {
            id = Workers.await(client.admin().createTopic(newTopic(source))).topicId();
            splits.declare(source, nameOf(source), source.partitions(), List.of());
        } else if (isProvisional(found) && !postponed.containsKey(source.name())) {
            attached.put(source.name(), source);
            id = found.id();
            grow(source, found);
        } else {
            id = alter(source, found);
        }
        // A topic with a checkpoint either rejects producers already, or is complete and may be in use.
        if (blocksProducers
                && found != null
                && !present.checkpoints().containsKey(found.log(0).partition())) {
            Workers.await(
                    client.admin().alterTopic(TopicAlteration.of(found.name()).config(TopicConfig.RESTORING, "true")));
        }
        for (LogName log : source.logs()) {
            var name = new LogName(
                    new TopicPartition(nameOf(source), log.partition().partition()), id);
            Checkpoint checkpoint = Checkpoint.of(present.checkpoints().get(name.partition()));
            if (checkpoint == null) {
                // Batches that were deleted before this copy began are not part of it.
                boolean existed = found != null && log.partition().partition() < found.partitions();
                checkpoint = Checkpoint.first(source.id().toString())
                        .endingAt(existed ? copying.ends(name).logStart() : 0);
            }
            logs.putIfAbsent(log.partition(), open(storedLogs, source, name, checkpoint));
        }
    }

    private boolean attach(TopicShape source) {
        TopicHistories.Attached topic = histories == null
                ? null
                : histories.create(source, newTopic(source)).orElse(null);
        if (topic == null) {
            return false;
        }
        attached.put(source.name(), source);
        splits.declare(source, nameOf(source), source.partitions(), List.of());
        for (int index = 0; index < source.partitions(); index++) {
            var name = new LogName(new TopicPartition(nameOf(source), index), topic.topicId());
            var from = Checkpoint.attached(source.id().toString(), topic.ends().getOrDefault(index, 0L));
            logs.put(source.log(index).partition(), open(storedLogs, source, name, from));
        }
        saveCheckpoints();
        return true;
    }

    private void requireRoom(
            TopicShape source, @Nullable TopicShape found, Map<TopicPartition, CommittedOffset> checkpoints) {
        splits.check(source);
        if (found == null) {
            Workers.await(client.admin().validateTopic(newTopic(source)));
            return;
        }
        if (found.id().equals(source.id())) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "TOPIC_EXISTS",
                    "topic " + found.name() + " in the target is the source topic itself",
                    "choose another target cluster, or restore under another topic name with --prefix");
        }
        if (found.partitions() > source.partitions()) {
            throw CopyFailures.otherTopic(found.name(), "has more partitions");
        }
        boolean unknown = !found.logs().stream().map(LogName::partition).allMatch(checkpoints::containsKey);
        if (histories != null && unknown && isProvisional(found)) {
            // The command was interrupted between the topic's creation and its first checkpoint.
            histories
                    .recognize(source, found)
                    .forEach((index, end) -> checkpoints.putIfAbsent(
                            found.log(index).partition(),
                            Checkpoint.attached(source.id().toString(), end).position()));
        }
        for (LogName log : found.logs()) {
            Checkpoint checkpoint = Checkpoint.of(checkpoints.get(log.partition()));
            if (checkpoint == null) {
                requireEmpty(log);
            } else if (!checkpoint.source().equals(source.id().toString())) {
                throw CopyFailures.otherTopic(found.name(), "is a copy of a different topic with the same name");
            } else if (differs(source, found)) {
                // Fails if producers have moved here: the retention of the source must not delete their records.
                open(copying, source, log, checkpoint).catchUp();
            }
        }
        if (histories != null && unknown && !isProvisional(found)) {
            histories.existsAlready(source);
        }
    }

    private void requireEmpty(LogName log) {
        ListedOffset ends = copying.ends(log);
        if (ends.offset() < ends.highWatermark()) {
            throw CopyFailures.otherTopic(log.partition().topic(), "has records of an open transaction");
        }
        long at = ends.logStart();
        while (at < ends.highWatermark()) {
            for (StoredBatch batch : copying.read(log, at, -1)) {
                if (!batch.control()) {
                    throw CopyFailures.otherTopic(log.partition().topic(), "has records");
                }
                at = batch.nextOffset();
            }
        }
    }

    private TargetLog open(StoredLogs access, TopicShape source, LogName name, Checkpoint from) {
        return new TargetLog(access, name, source.id(), from, job.mayShift(), sizes);
    }

    private NewTopic newTopic(TopicShape source) {
        int replicas = options.replicas(source);
        Map<String, String> settings = complete(options.settings(source, replicas));
        if (blocksProducers) {
            settings.put(TopicConfig.RESTORING, "true");
        }
        return new NewTopic(nameOf(source), source.partitions(), replicas, settings);
    }

    /** Names every default and every value that depends on one, so that the target's defaults do not apply. */
    private static Map<String, String> complete(Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(settings);
        for (String name : TopicDefaults.NAMES) {
            String builtIn = TopicDefaults.NONE.valueOf(name);
            if (all.putIfAbsent(TopicDefaults.entryOf(name), builtIn) != null) {
                all.putIfAbsent(name, builtIn);
            }
        }
        return all;
    }

    private boolean differs(TopicShape source, TopicShape found) {
        return !options.settings(source, found.replicas()).equals(found.config())
                || found.partitions() < source.partitions();
    }

    private UUID alter(TopicShape source, TopicShape found) {
        postponed.remove(source.name());
        if (differs(source, found)) {
            Map<String, String> settings = complete(options.settings(source, found.replicas()));
            Set<String> reset = new HashSet<>(found.config().keySet());
            reset.removeAll(settings.keySet());
            if (Boolean.parseBoolean(settings.get(TopicConfig.KEY_INDEX))) {
                grow(source, found);
            }
            var change = new TopicAlteration(found.name(), settings, reset, source.partitions());
            try {
                Workers.await(client.admin().alterTopic(change));
            } catch (RejectedException e) {
                if (e.reason() != ErrorReason.INVALID_CONFIG) {
                    throw e;
                }
                // Force overrides only the objections of queues, so this fails if the change is invalid in itself.
                Workers.await(client.admin().validateForcedAlteration(change));
                postponed.put(source.name(), new Postponed(source, e));
                grow(source, found);
            }
        }
        return found.id();
    }

    /** An indexed topic grows only by splits. For any other growth, the source has turned its index off, too. */
    private void dropIndexToGrow(TopicShape source, TopicShape found) {
        if (found.isIndexed() && !TargetSplits.keepsIndex(source, found.partitions())) {
            Workers.await(
                    client.admin().alterTopic(TopicAlteration.of(found.name()).reset(TopicConfig.KEY_INDEX)));
        }
    }

    private void grow(TopicShape source, TopicShape found) {
        if (found.partitions() < source.partitions()) {
            Workers.await(
                    client.admin().alterTopic(TopicAlteration.of(found.name()).partitions(source.partitions())));
        }
    }

    /** Repeats the changes of settings that the target rejected before its queues were brought up to date. */
    public void retrySettings(CopyReport report) {
        if (!postponed.isEmpty()) {
            prepareOthers(postponed.values().stream().map(Postponed::source).toList(), report);
            postponed.forEach((name, topic) -> report.fail("topic " + name + " keeps its settings", topic.cause()));
        }
    }

    /** Names the queues whose jobs an overridden setting may remove. */
    public void checkRetention(Map<String, QueueCopy> queues, CopyReport report) {
        if (options.limitsRetention() && !queues.isEmpty()) {
            report.note("--config limits the retention, which can remove the waiting and scheduled jobs of"
                    + " these queues: " + Words.printable(String.join(", ", queues.keySet())));
        }
    }

    private String nameOf(TopicShape source) {
        return job.prefix() + source.name();
    }

    /** The prepared logs by the partition of the source; a view for any thread. */
    public Map<TopicPartition, TargetLog> logs() {
        return Collections.unmodifiableMap(logs);
    }

    /** The copy of this topic stays as it is from now on. */
    public void forget(TopicShape source) {
        postponed.remove(source.name());
        splits.forget(source);
        source.logs().forEach(log -> logs.remove(log.partition()));
        saved.keySet().removeIf(partition -> partition.topic().equals(nameOf(source)));
    }

    /** How many logs have records at other offsets than in the source. */
    public long shifted() {
        return logs.values().stream().filter(log -> log.checkpoint().shifted()).count();
    }

    public synchronized void saveCheckpoints() {
        Map<TopicPartition, CommittedOffset> changed = new HashMap<>();
        Map<String, UUID> ids = new HashMap<>();
        for (TargetLog log : logs.values()) {
            TopicPartition partition = log.name().partition();
            CommittedOffset position = log.checkpoint().position();
            if (!position.equals(saved.get(partition))) {
                changed.put(partition, position);
                ids.put(partition.topic(), log.name().topicId());
            }
        }
        copying.place(job.group(), changed, ids);
        saved.putAll(changed);
    }

    /** The copy is over, and cannot be taken up again. */
    public void dropCheckpoints() {
        if (!saved.isEmpty()) {
            Workers.await(client.admin().deleteGroup(job.group()));
        }
    }
}
