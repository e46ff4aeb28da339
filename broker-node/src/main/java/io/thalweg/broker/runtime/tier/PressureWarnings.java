package io.thalweg.broker.runtime.tier;

import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the settings that conflict with disk pressure, with one partition each. For the thread of the pass. */
final class PressureWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(PressureWarnings.class);

    /** Releases end the pressure within seconds, and a health check should still see the warning. */
    static final long SHOWN_MILLIS = 5 * 60_000;

    private final Warning overridden = new Warning("a replica's disk is over 70% full, so uploaded records leave the"
            + " disks despite local.retention.ms=-1; they stay readable from the bucket; add disk space to keep new"
            + " records on disk");
    private final Warning throttled = new Warning(
            "a replica's disk is over 70% full, and"
                    + " tier.upload.bytes.per.second delays the uploads that would free it; raise that limit or add disk space");

    private final Warning excluded = new Warning("a replica's disk is over 70% full, and the topic is not tiered"
            + " because it has backup.enable=false; lower its retention, add disk space, or set"
            + " remote.storage.enable=true");

    private static final class Warning {
        private final String condition;
        private volatile String text = "";
        private long seenMillis;

        Warning(String condition) {
            this.condition = condition;
        }

        void raise(Topic topic, Partition partition, long nowMillis) {
            if (text.isEmpty() || seenMillis != nowMillis) {
                // AdminRights hides the name in this form from callers who may not see the topic.
                String next = "partition " + topic.name() + "/" + partition.id().index() + ": " + condition;
                if (text.isEmpty()) {
                    LOG.warn("Tiering of {}", next);
                }
                text = next;
                seenMillis = nowMillis;
            }
        }

        void expire(long nowMillis) {
            if (nowMillis - seenMillis >= SHOWN_MILLIS) {
                text = "";
            }
        }
    }

    /** Takes a partition that is under disk pressure. */
    void onPressure(Topic topic, Partition partition, boolean isThrottled, long nowMillis) {
        if (topic.config().tier().localRetentionMillis() < 0
                && !partition.tier().isEmpty()) {
            overridden.raise(topic, partition, nowMillis);
        }
        if (topic.supportsTiering()
                && !topic.config().backedUp()
                && !topic.config().tier().uploads()) {
            excluded.raise(topic, partition, nowMillis);
        }
        if (isThrottled) {
            throttled.raise(topic, partition, nowMillis);
        }
    }

    void expire(long nowMillis) {
        overridden.expire(nowMillis);
        throttled.expire(nowMillis);
        excluded.expire(nowMillis);
    }

    /** Thread-safe. */
    List<String> current() {
        return Stream.of(overridden.text, throttled.text, excluded.text)
                .filter(text -> !text.isEmpty())
                .toList();
    }
}
