package io.thalweg.cli.mirror.staging;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.TargetOptions;
import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.copy.Workers;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RejectedException;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.PartitionDescription;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.metadata.model.TopicDefaults;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a mistaken setting of the source from deleting the target's records. A copy that has records gets no setting
 * under which it would keep less, until the operator makes that change in the target too. For one thread.
 */
public final class RetentionGuard {
    private static final String POLICY = "cleanup.policy";
    private static final String MIN_LAG_MS = "min.compaction.lag.ms";
    private static final String MAX_LAG_MS = "max.compaction.lag.ms";
    private static final String UNLIMITED = "-1";
    private static final List<String> LIMITS = List.of("retention.ms", "retention.bytes");
    private static final List<String> COMPACTION_LIMITS = List.of(MIN_LAG_MS, "delete.retention.ms");
    private static final Map<String, String> DEFAULTS = Map.of(
            POLICY,
            "delete",
            "retention.ms",
            "604800000",
            "retention.bytes",
            UNLIMITED,
            MIN_LAG_MS,
            "0",
            "delete.retention.ms",
            "86400000");

    private final Admin target;
    private final TargetOptions options;
    private final boolean followsDeletions;

    public RetentionGuard(Admin target, TargetOptions options, boolean followsDeletions) {
        this.target = target;
        this.options = options;
        this.followsDeletions = followsDeletions;
    }

    /**
     * Returns the topic with the settings for its copy.
     *
     * @param remarks receives a sentence for each setting that is withheld, which begins with {@code name=value}
     */
    public TopicShape keepingRecords(TopicShape topic, Consumer<String> remarks) {
        TopicDescription.WithDefaults described = followsDeletions ? null : describe(topic.name());
        if (described == null
                || described.topic().partitions().stream()
                        .map(PartitionDescription::positions)
                        .allMatch(log -> log.error() == null && log.logStart() == log.logEnd())) {
            return topic;
        }
        TopicDescription copy = described.topic();
        Map<String, String> lower = keepingLess(topic.config(), copy.config());
        lower.keySet().removeIf(options::overrides);
        Map<String, String> config = new HashMap<>(topic.config());
        lower.forEach((name, value) -> {
            config.compute(name, (unused, wanted) -> copy.config().get(name));
            // Otherwise a reset in the target would apply the withheld value.
            config.compute(
                    TopicDefaults.entryOf(name),
                    (unused, wanted) -> described.defaults().get(name));
            remarks.accept(name + "=" + value + " is not copied, because the copy would keep less; set it in the"
                    + " target, or add --follow-deletions");
        });
        // The maximum must not be below the minimum.
        if (lower.containsKey(MIN_LAG_MS)) {
            config.compute(MAX_LAG_MS, (name, wanted) -> copy.config().get(name));
        }
        // The source now keeps each key for ever, so a copy that is not compacted must not expire.
        if (lower.containsKey(POLICY) && !deletes(topic.config()) && deletes(config)) {
            LIMITS.forEach(name -> config.put(name, UNLIMITED));
        }
        return topic.withConfig(config);
    }

    /** Returns the wanted settings, including defaults, under which a topic keeps less than at present. */
    public static Map<String, String> keepingLess(Map<String, String> wanted, Map<String, String> present) {
        Map<String, String> lower = new HashMap<>();
        if (Stream.of("delete", "compact")
                .anyMatch(way -> value(wanted, POLICY).contains(way)
                        && !value(present, POLICY).contains(way))) {
            lower.put(POLICY, value(wanted, POLICY));
        }
        List<String> limits = new ArrayList<>(deletes(wanted) ? LIMITS : List.of());
        if (compacts(wanted) && compacts(present)) {
            limits.addAll(COMPACTION_LIMITS);
        }
        for (String name : limits) {
            // Without its sign, -1 is the highest limit.
            if (Long.compareUnsigned(Long.parseLong(value(wanted, name)), Long.parseLong(value(present, name))) < 0) {
                lower.put(name, value(wanted, name));
            }
        }
        return lower;
    }

    private static boolean deletes(Map<String, String> config) {
        return value(config, POLICY).contains("delete");
    }

    private static boolean compacts(Map<String, String> config) {
        return value(config, POLICY).contains("compact");
    }

    private static String value(Map<String, String> config, String name) {
        return config.getOrDefault(name, requireNonNull(DEFAULTS.get(name)));
    }

    private TopicDescription.@Nullable WithDefaults describe(String topic) {
        try {
            return Workers.await(target.describeTopicWithDefaults(topic));
        } catch (RejectedException e) {
            // The preparation of the topic reports a missing permission.
            if (e.reason() != ErrorReason.TOPIC_NOT_FOUND && e.reason() != ErrorReason.FORBIDDEN) {
                throw e;
            }
            return null;
        }
    }
}
