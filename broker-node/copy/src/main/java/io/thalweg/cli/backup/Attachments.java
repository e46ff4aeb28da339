package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.tier.AttachMarks;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierReplay;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.TopicHistories;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.statistics.PartitionTiers;
import io.thalweg.metadata.codec.TierSourceCodec;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierSource;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Decides which logs of a restore are attached to their tiered records. The restore replays the others. */
public final class Attachments implements TopicHistories {

    /** Whether topics are attached. */
    public enum Mode {
        NEVER,
        IF_POSSIBLE,
        ALWAYS
    }

    /** These suspend retention and queues until the progress of the queues is restored. */
    private static final Map<String, String> PROVISIONAL =
            Map.of("retention.ms", Long.toString(TierSource.RESTORING_RETENTION_MILLIS), "retention.bytes", "-1");

    private static final Set<ErrorReason> REFUSALS = Set.of(ErrorReason.INVALID_CONFIG, ErrorReason.FORBIDDEN);

    /** A cluster whose newest cut is older counts as lost. While its backup stalls, it deletes no segments. */
    private static final Duration SILENCE = Duration.ofMinutes(10);

    private final RestoreSource source;
    private final LaterErasures erasures;
    private final Supplier<TierLocation> location;
    private final Mode mode;
    private final ThalwegClient client;
    private final Consumer<String> notes;
    private final Map<String, List<Manifest.Log>> logs = new HashMap<>();
    private final Set<String> causes = ConcurrentHashMap.newKeySet();

    /** @param location where the brokers find the source */
    public Attachments(
            RestoreSource source,
            LaterErasures erasures,
            Supplier<TierLocation> location,
            Mode mode,
            ThalwegClient client,
            Consumer<String> notes) {
        this.source = source;
        this.erasures = erasures;
        this.location = location;
        this.mode = mode;
        this.client = client;
        this.notes = notes;
        source.manifest()
                .topics()
                .forEach(topic -> logs.put(
                        topic.shape().name(),
                        topic.logs().stream().filter(Manifest.Log::needsTier).toList()));
    }

    private List<Manifest.Log> tiered(TopicShape topic) {
        return requireNonNull(logs.get(topic.name()));
    }

    @Override
    public Optional<Attached> create(TopicShape shape, NewTopic topic) {
        if (mode == Mode.NEVER || tiered(shape).isEmpty()) {
            return Optional.empty();
        }
        if (erasures.countIn(shape) > 0) {
            replay(shape.name(), "they may include records of keys that were erased later");
            return Optional.empty();
        }
        TieredCluster tier = requireNonNull(source.tier());
        String prefix = AttachMarks.prefix(tier.id(), client.clusterId(), topic.name());
        // A cluster keeps the segments that its own topics have attached, and needs marks to know of another's.
        boolean foreign = !ownsSource();
        Map<Integer, String> marks = new ConcurrentHashMap<>();
        try {
            Optional<Attached> attached =
                    !foreign || mark(shape, prefix, marks) ? attach(shape, topic) : Optional.empty();
            attached.ifPresent(
                    created -> marks.keySet().removeAll(created.ends().keySet()));
            return attached;
        } catch (ThalwegException e) {
            // The topic may have been created.
            marks.clear();
            throw e;
        } finally {
            unmark(List.copyOf(marks.values()));
        }
    }

    /** A drill that uses the original's configuration has the same cluster id, but another tier. */
    private boolean ownsSource() {
        TieredCluster tier = requireNonNull(source.tier());
        if (!client.clusterId().equals(tier.clusterId())) {
            return false;
        }
        try {
            return Workers.await(client.admin().describeTiering()).tierId().equals(tier.id());
        } catch (ThalwegException e) {
            // Without that permission, the caller may not attach a topic either.
            if (e.reason() != ErrorReason.FORBIDDEN) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Asks the source cluster to keep a topic's segments, and returns whether they may be attached.
     *
     * @param marks receives the keys that were written, by partition
     */
    private boolean mark(TopicShape shape, String prefix, Map<Integer, String> marks) {
        TieredCluster tier = requireNonNull(source.tier());
        if (tier.catalog().image().counters().featureLevel() < AttachMarks.FEATURE_LEVEL) {
            noteUnprotected("its feature level is below " + AttachMarks.FEATURE_LEVEL);
            return true;
        }
        try {
            Workers.each(tiered(shape), log -> {
                Partition origin = source.replays(log).get(0).partition();
                String key = AttachMarks.key(prefix, origin.uid(), origin.tier().version());
                tier.store().put(key, new byte[0]);
                marks.put(origin.position(), key);
            });
            return true;
        } catch (TierFailure e) {
            String cause = "this command cannot write below attached/" + tier.id() + "/ in the store";
            if (mode == Mode.IF_POSSIBLE && mayBeRunning(tier)) {
                replay(
                        shape.name(),
                        "the source cluster may be running and delete them, because " + cause
                                + "; permit that or, if the cluster is lost, add --attach");
                return false;
            }
            noteUnprotected(cause);
            return true;
        }
    }

    private static boolean mayBeRunning(TieredCluster tier) {
        Instant since = Instant.now().minus(SILENCE);
        return TieredCluster.ids(tier.cuts()).stream().anyMatch(id -> id.time().isAfter(since));
    }

    private void noteUnprotected(String cause) {
        if (causes.add(cause)) {
            notes.accept("if the source cluster is running, it can delete attached records before they are copied,"
                    + " because " + cause + "; --replay avoids that");
        }
    }

    private void unmark(List<String> keys) {
        try {
            requireNonNull(source.tier()).store().deleteAll(keys);
        } catch (TierFailure e) {
            notes.accept("the source cluster keeps segments until you delete " + String.join(", ", keys) + ": "
                    + e.getMessage());
        }
    }

    private Optional<Attached> attach(TopicShape shape, NewTopic topic) {
        List<Partition> partitions = Workers.map(tiered(shape), this::attachable).stream()
                .flatMap(Optional::stream)
                .toList();
        TierSource whole = TierSource.of(
                location.get(), UUID.fromString(requireNonNull(source.tier()).id()), partitions);
        TierSource history = TierSourceCodec.fitting(whole);
        if (history.logs().size() < whole.logs().size()) {
            notes.accept("only the " + history.logs().size() + " largest partitions of " + shape.name()
                    + " can be attached; the others are replayed");
        }
        if (history.logs().isEmpty()) {
            return Optional.empty();
        }
        Map<String, String> settings = new HashMap<>(topic.config());
        settings.putAll(PROVISIONAL);
        try {
            UUID id = client.copying()
                    .attachTopic(
                            new NewTopic(topic.name(), topic.partitions(), topic.replicas(), settings),
                            TierSourceCodec.encode(history))
                    .topicId();
            return Optional.of(new Attached(
                    id,
                    history.logs().stream()
                            .collect(Collectors.toMap(
                                    TierSource.Log::index, log -> log.root().endOffset()))));
        } catch (ThalwegException e) {
            if (!REFUSALS.contains(e.reason())) {
                throw e;
            }
            replay(shape.name(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
    }

    /** The brokers would notice a missing segment only after the restore has reported success. */
    private Optional<Partition> attachable(Manifest.Log log) {
        List<TierReplay> replays = source.replays(log);
        TierReplay replay = replays.get(0);
        if (replays.size() > 1 || replay.endOffset() > new LogCut(log.end(), log.excluded()).prefixEnd()) {
            replay(log.name().toString(), "the tier has changed since the restored state");
            return Optional.empty();
        }
        // A deletion that has begun does not see the mark.
        if (mode == Mode.IF_POSSIBLE && source.isExpiring(log.name()) && !ownsSource()) {
            replay(log.name().toString(), "the source cluster is about to delete them; if it is lost, add --attach");
            return Optional.empty();
        }
        try {
            Workers.rethrow(replay.missing());
        } catch (TierFailure e) {
            TieredCluster.rethrowOutage(e);
            replay(log.name().toString(), String.valueOf(e.getMessage()));
            return Optional.empty();
        }
        return Optional.of(replay.partition().trimmed(Math.max(log.tieredFrom(), replay.startOffset()), 0));
    }

    private void replay(String what, String cause) {
        if (mode == Mode.ALWAYS) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "CANNOT_ATTACH",
                    what + " cannot be attached: " + cause,
                    "remove the cause, or run the command without --attach");
        }
        if (causes.add(cause)) {
            notes.accept("tiered records, such as those of " + what
                    + ", are replayed, which takes longer than attaching them: " + cause);
        }
    }

    @Override
    public boolean isProvisional(TopicShape found) {
        return isUnfinished(found);
    }

    static boolean isUnfinished(TopicShape topic) {
        return Objects.equals(PROVISIONAL.get("retention.ms"), topic.config().get("retention.ms"));
    }

    @Override
    public Map<Integer, Long> recognize(TopicShape shape, TopicShape found) {
        Map<Integer, PartitionTiers> present = Workers.await(client.admin().describeTiers(found.name()));
        Map<Integer, Long> ends = new HashMap<>();
        for (Manifest.Log log : tiered(shape)) {
            int index = log.name().partition().partition();
            TierReplay replay = source.replays(log).get(0);
            PartitionTiers tiers = present.get(index);
            if (tiers != null
                    && tiers.remoteEnd() == replay.endOffset()
                    && tiers.remoteBytes() == replay.bytes()
                    && client.copying().ends(found.log(index)).logEnd() == replay.endOffset()) {
                ends.put(index, replay.endOffset());
            }
        }
        return ends;
    }

    @Override
    public void existsAlready(TopicShape shape) {
        if (mode != Mode.NEVER && !tiered(shape).isEmpty()) {
            replay(shape.name(), "the topic exists in the target; to attach them, use another name with --prefix");
        }
    }
}
