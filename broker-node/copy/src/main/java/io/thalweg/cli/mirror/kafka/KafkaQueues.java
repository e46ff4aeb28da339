package io.thalweg.cli.mirror.kafka;

import static io.thalweg.broker.share.ShareSettingCatalogue.DELIVERY_LIMIT;

import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.cli.copy.CopyReport;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.TopicPartition;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;

/**
 * Reads Kafka's share groups as queues.
 *
 * @param withUnused whether to copy the groups that have not read any topic
 */
record KafkaQueues(KafkaCluster source, boolean withUnused, CopyReport report) {
    /** A partition in which a group has finished {@code count} records above its start offset. */
    private record Partial(String group, TopicPartition partition, long start, long count) {}

    /** @param last whether the workers have stopped, so that the state of single records is worth reading */
    Map<String, QueueCopy> read(List<String> names, Set<TopicPartition> copied, boolean last) {
        Map<String, QueueCopy> queues = new ConcurrentHashMap<>();
        Set<Partial> partials = ConcurrentHashMap.newKeySet();
        Workers.each(names, name -> {
            try {
                var offsets = source.shareOffsets(name);
                boolean unused = offsets.isEmpty();
                offsets.keySet().retainAll(copied);
                if (!offsets.isEmpty() || (unused && withUnused)) {
                    Map<TopicPartition, Long> starts = new HashMap<>();
                    offsets.forEach(
                            (partition, info) -> info.ifPresent(known -> starts.put(partition, known.startOffset())));
                    queues.put(name, new QueueCopy(settings(name), starts, new HashMap<>()));
                }
                if (last && !offsets.isEmpty()) {
                    findPartials(name, offsets, partials);
                }
            } catch (CommandFailure e) {
                String omission = "share group " + Words.printable(name)
                        + " is not copied, so its workers would skip the jobs that wait now";
                if (e.reason().equals("FORBIDDEN")) {
                    report.note(omission + ": " + e.getMessage());
                } else {
                    report.fail(omission, e);
                }
            }
        });
        if (!partials.isEmpty()) {
            addStates(partials, queues);
        }
        return new TreeMap<>(queues);
    }

    private void addStates(Set<Partial> partials, Map<String, QueueCopy> queues) {
        Map<String, UUID> ids = TopicShape.ids(source.outlines(partials.stream()
                        .map(each -> each.partition().topic())
                        .distinct()
                        .toList())
                .values());
        Map<ShareStateLog.Key, Partial> keys = new HashMap<>();
        partials.forEach(each -> Optional.ofNullable(ids.get(each.partition().topic()))
                .ifPresent(id -> keys.put(
                        new ShareStateLog.Key(each.group(), id, each.partition().partition()), each)));
        var log = new ShareStateLog();
        keys.forEach((key, each) -> log.want(key, each.start(), each.count()));
        try {
            source.scan(ShareStateLog.TOPIC, log::accept);
        } catch (CommandFailure e) {
            partials.forEach(each -> startOnly(each, String.valueOf(e.getMessage())));
            return;
        }
        keys.forEach((key, each) -> log.state(key, System.currentTimeMillis())
                .ifPresentOrElse(
                        state -> Objects.requireNonNull(queues.get(each.group()))
                                .states()
                                .put(each.partition(), state),
                        () -> startOnly(each, ShareStateLog.TOPIC + " does not confirm the group's lag")));
    }

    private void startOnly(Partial partial, String cause) {
        report.note(QueueCopy.startOnly(partial.group(), partial.partition(), cause));
    }

    private void findPartials(
            String name, Map<TopicPartition, Optional<SharePartitionOffsetInfo>> offsets, Set<Partial> partials) {
        source.bounds(offsets.keySet(), Workers::rethrow).forEach((partition, bounds) -> {
            SharePartitionOffsetInfo info =
                    offsets.getOrDefault(partition, Optional.empty()).orElse(null);
            if (info == null && bounds.end() > bounds.start()) {
                note(
                        name,
                        "has no start offset for " + partition
                                + " in Kafka, so it starts at its share.auto.offset.reset;"
                                + " use `thalweg queue reset` to deliver earlier jobs");
            } else if (info != null && info.lag().orElse(0L) < bounds.end() - info.startOffset()) {
                long count = bounds.end() - info.startOffset() - info.lag().orElse(0L);
                partials.add(new Partial(name, partition, info.startOffset(), count));
            }
        });
    }

    /** Kafka's own defaults skip or drop records, so they are not copied. */
    private Map<String, String> settings(String name) {
        Map<String, String> settings = new HashMap<>();
        try {
            source.groupSettings(name).forEach(entry -> add(name, entry, settings));
            return complete(settings);
        } catch (CommandFailure | ShareException e) {
            note(name, "is copied with the default settings: " + e.getMessage());
            return complete(Map.of());
        }
    }

    private static Map<String, String> complete(Map<String, String> chosen) {
        Map<String, String> all = new HashMap<>(ShareSettingCatalogue.effective(chosen));
        all.put(DELIVERY_LIMIT, chosen.getOrDefault(DELIVERY_LIMIT, "auto"));
        return all;
    }

    private void add(String name, ConfigEntry entry, Map<String, String> settings) {
        try {
            if (entry.value() != null && entry.source() != ConfigEntry.ConfigSource.DEFAULT_CONFIG) {
                settings.put(
                        entry.name(),
                        ShareSettingCatalogue.require(entry.name()).normalize(entry.value()));
            }
        } catch (ShareException e) {
            if (entry.source() == ConfigEntry.ConfigSource.DYNAMIC_GROUP_CONFIG) {
                note(name, "is copied without its setting " + entry.name() + ": " + e.getMessage());
            }
        }
    }

    private void note(String name, String text) {
        report.note("share group " + Words.printable(name) + " " + text);
    }
}
