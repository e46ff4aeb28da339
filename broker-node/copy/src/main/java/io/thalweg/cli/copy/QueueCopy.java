package io.thalweg.cli.copy;

import static io.thalweg.broker.share.ShareSettingCatalogue.AUTO_OFFSET_RESET;
import static io.thalweg.broker.share.ShareSettingCatalogue.COPY_RECORD;
import static io.thalweg.broker.share.ShareSettingCatalogue.DELIVERY_LIMIT;
import static io.thalweg.broker.share.ShareSettingCatalogue.ISOLATION_LEVEL;

import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.queue.QueueDescription;
import io.thalweg.client.api.copy.QueueState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * What a backup or a mirror keeps of a queue.
 *
 * @param settings every setting, so that the copy does not depend on the defaults of the target
 * @param startOffsets the lowest unfinished offset of each partition that the queue has read
 * @param states the complete progress in those partitions; missing where the source could not export it
 */
public record QueueCopy(
        Map<String, String> settings, Map<TopicPartition, Long> startOffsets, Map<TopicPartition, QueueState> states) {

    static QueueCopy of(QueueDescription queue) {
        // A stored value can say more than its effective value: a delivery limit may be "auto".
        Map<String, String> settings = new HashMap<>(queue.settings());
        // A source of release 0.6.0 reports Kafka's defaults for the settings that nobody chose.
        for (String name : List.of(AUTO_OFFSET_RESET, ISOLATION_LEVEL, DELIVERY_LIMIT, COPY_RECORD)) {
            settings.put(name, ShareSettingCatalogue.require(name).defaultValue());
        }
        settings.putAll(queue.storedSettings());
        return new QueueCopy(settings, queue.startOffsets(), Map.of());
    }

    public boolean isScheduled() {
        return "timestamp".equals(settings.get("schedule"));
    }

    /**
     * Returns the queues that have read the chosen topics, with their offsets in those topics.
     *
     * @param withUnused whether to keep the queues that have not read any topic
     */
    public static Map<String, QueueCopy> select(
            Map<String, QueueCopy> queues, Predicate<String> chosen, boolean withUnused) {
        Map<String, QueueCopy> selected = new TreeMap<>();
        queues.forEach((name, queue) -> {
            Map<TopicPartition, Long> offsets = new HashMap<>(queue.startOffsets());
            offsets.keySet().removeIf(partition -> !chosen.test(partition.topic()));
            if (!offsets.isEmpty() || (withUnused && queue.startOffsets().isEmpty())) {
                Map<TopicPartition, QueueState> states = new HashMap<>(queue.states());
                states.keySet().retainAll(offsets.keySet());
                selected.put(name, new QueueCopy(queue.settings(), offsets, states));
            }
        });
        return selected;
    }

    /** Describes a copy that lacks the state of a partition. */
    public static String startOnly(String queue, TopicPartition partition, String cause) {
        return "queue " + Words.printable(queue) + " has only its start offsets in topic " + partition.topic()
                + ", so later jobs that were finished run again, and delivery counts start over: " + cause;
    }
}
