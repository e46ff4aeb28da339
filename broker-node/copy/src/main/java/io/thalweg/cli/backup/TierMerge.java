package io.thalweg.cli.backup;

import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.LogName;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;

/** Combines a backup with the catalog of the same cluster. Either may be the newer one. Pure. */
final class TierMerge {

    private final Manifest backup;
    private final Manifest catalog;
    private final Map<LogName, Manifest.Log> stored = new HashMap<>();
    private final Map<LogName, Manifest.Log> tiered = new HashMap<>();
    private final BiConsumer<String, String> omissions;

    /** @param omissions receives a topic's name, and a note on what the result lacks of that topic */
    TierMerge(Manifest backup, Manifest catalog, BiConsumer<String, String> omissions) {
        this.backup = backup;
        this.catalog = catalog;
        this.omissions = omissions;
        backup.logs().forEach(log -> stored.put(log.name(), log));
        catalog.logs().forEach(log -> tiered.put(log.name(), log));
    }

    /** The state at the time of the backup, as far as the tier still has it. */
    Manifest asBackedUp() {
        return new Manifest(
                backup.id(),
                backup.clusterId(),
                backup.began(),
                backup.topics().stream()
                        .map(topic -> withLogs(topic, this::remaining))
                        .toList(),
                backup.groups(),
                backup.queues(),
                backup.access(),
                backup.groupSettings(),
                backup.schemas(),
                backup.topicDefaults(),
                backup.accessMode() == null ? catalog.accessMode() : backup.accessMode(),
                backup.reducedAt());
    }

    /** The topics of both, each with its latest settings and records. */
    Manifest latest() {
        boolean backupIsNewer = backup.began().isAfter(catalog.began());
        Manifest newer = backupIsNewer ? backup : catalog;
        Map<String, Manifest.Topic> topics = new TreeMap<>();
        catalog.topics().forEach(topic -> topics.put(topic.shape().name(), topic));
        Set<String> recreated = new HashSet<>();
        for (Manifest.Topic topic : backup.topics()) {
            String name = topic.shape().name();
            Manifest.Topic other = topics.getOrDefault(name, topic);
            boolean same = other.shape().id().equals(topic.shape().id());
            // Partitions are only ever added, so their number is better evidence than two clocks.
            int added = same ? topic.logs().size() - other.logs().size() : 0;
            topics.put(name, added > 0 || (added == 0 && backupIsNewer) ? topic : other);
            if (!same && !backupIsNewer) {
                recreated.add(name);
                omissions.accept(
                        name,
                        "topic " + name + " was recreated after the backup; restore the earlier topic with --id "
                                + backup.id());
            }
        }
        Map<String, Map<TopicPartition, CommittedOffset>> groups = new TreeMap<>();
        backup.groups().forEach((group, positions) -> groups.put(group, new HashMap<>(positions)));
        groups.values()
                .forEach(positions -> positions.keySet().removeIf(partition -> recreated.contains(partition.topic())));
        return new Manifest(
                catalog.id(),
                catalog.clusterId(),
                newer.began(),
                topics.values().stream()
                        .map(topic -> withLogs(topic, this::latest))
                        .toList(),
                groups,
                QueueCopy.select(backup.queues(), topic -> !recreated.contains(topic), true),
                newer.access() == null ? catalog.access() : newer.access(),
                newer.groupSettings(),
                backup.schemas(),
                newer.topicDefaults(),
                newer.accessMode() == null ? catalog.accessMode() : newer.accessMode(),
                null);
    }

    private Manifest.Log latest(Manifest.Log either) {
        String topic = either.name().partition().topic();
        Manifest.Log log = stored.get(either.name());
        Manifest.Log tier = tiered.get(either.name());
        if (log == null) {
            omissions.accept(topic, onlyUploaded(topic));
            return either;
        }
        if (tier == null || log.end() >= tier.end()) {
            return remaining(log);
        }
        if (tier.tieredFrom() > log.start() && log.end() > log.start()) {
            omissions.accept(
                    topic,
                    "topic " + topic + " lacks records that were deleted after the backup; restore them with --id "
                            + backup.id());
        }
        return new Manifest.Log(
                log.name(), Math.max(log.tieredFrom(), tier.tieredFrom()), tier.end(), tier.end(), -1, List.of());
    }

    /** A log of the backup, without the records that it left to the tier and that the tier has since deleted. */
    private Manifest.Log remaining(Manifest.Log log) {
        if (!log.needsTier()) {
            return log;
        }
        Manifest.Log tier = tiered.get(log.name());
        if (tier != null && tier.end() < log.start()) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    Backups.DAMAGED,
                    "backup " + backup.id() + " starts " + log.name() + " at offset " + log.start()
                            + ", but the catalog ends at offset " + tier.end(),
                    "put the newest catalog back, or select an older backup with --id");
        }
        long from = tier == null ? log.start() : Math.min(log.start(), Math.max(log.tieredFrom(), tier.tieredFrom()));
        if (from > log.tieredFrom()) {
            String topic = log.name().partition().topic();
            omissions.accept(
                    topic,
                    "topic " + topic
                            + " lacks tiered records that retention, a trim or its deletion removed after the backup");
        }
        return new Manifest.Log(
                log.name(), from, log.start(), log.end(), log.lastEpoch(), log.segments(), log.excluded());
    }

    static String onlyUploaded(String topic) {
        return "no backup covers topic " + topic
                + ", so it has only the records that were uploaded (none if it is compacted or indexed),"
                + " and no group offsets or queues";
    }

    private static Manifest.Topic withLogs(Manifest.Topic topic, UnaryOperator<Manifest.Log> change) {
        return new Manifest.Topic(
                topic.shape(), topic.logs().stream().map(change).toList());
    }
}
