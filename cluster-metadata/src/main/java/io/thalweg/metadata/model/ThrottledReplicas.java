package io.thalweg.metadata.model;

import java.util.HashSet;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The value of Kafka's topic settings that select the replicas to which a broker's replication rate applies: {@code *},
 * or a list of {@code partition:broker}. Immutable.
 */
public final class ThrottledReplicas {
    public static final String LEADERS = "leader.replication.throttled.replicas";
    public static final String FOLLOWERS = "follower.replication.throttled.replicas";

    private static final String ALL = "*";
    private static final Pattern ENTRY = Pattern.compile("[0-9]{1,10}:[0-9]{1,10}");
    private static final int BASE_LENGTH = 256;
    private static final int LENGTH_PER_PARTITION = 128;

    private final Set<String> entries = new HashSet<>();

    private ThrottledReplicas(String text) {
        for (String entry : text.split(",", -1)) {
            entries.add(entry.strip());
        }
        entries.remove("");
    }

    /** @param setting {@link #LEADERS} or {@link #FOLLOWERS} */
    public static ThrottledReplicas of(TopicConfig config, String setting) {
        return new ThrottledReplicas(config.inert().getOrDefault(setting, ""));
    }

    public static boolean isSetting(String name) {
        return name.equals(LEADERS) || name.equals(FOLLOWERS);
    }

    /** Keeps the size of a topic's metadata proportional to its partitions. */
    public static int maxLength(int partitions) {
        return BASE_LENGTH + LENGTH_PER_PARTITION * partitions;
    }

    /** Why a value is rejected, or null. */
    static @Nullable String problem(String text) {
        if (text.length() > Short.MAX_VALUE) {
            return "Kafka's protocol allows at most " + Short.MAX_VALUE + " characters; use * for all replicas";
        }
        boolean valid = InertSettings.KafkaType.LIST.matches(text)
                && (text.equals(ALL)
                        || new ThrottledReplicas(text).entries.stream().allMatch(ENTRY.asMatchPredicate()));
        return valid ? null : "expected * or a list of partition:broker, such as 0:1,0:2";
    }

    public boolean isEmpty() {
        return entries.isEmpty();
    }

    public boolean contains(int partition, BrokerId broker) {
        return entries.contains(ALL) || entries.contains(partition + ":" + broker.value());
    }
}
