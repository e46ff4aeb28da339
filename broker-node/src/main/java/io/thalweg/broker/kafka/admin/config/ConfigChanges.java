package io.thalweg.broker.kafka.admin.config;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.metadata.model.CompactionConfig;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.proto.v1.ErrorReason;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Gathers what a client of Kafka wants of the settings of one topic, and says it in our words. Names and values that
 * are not known here pass, for the admin service to judge. Not thread-safe.
 */
public final class ConfigChanges {

    private static final Set<String> OURS =
            Set.copyOf(TopicConfig.DEFAULT.everySetting().keySet());

    /** Programs write the largest long for "for ever", and Kafka takes every negative size for "no limit". */
    private static final Pattern ENDLESS_TIME = Pattern.compile("[1-9][0-9]{18}");

    private static final Pattern ENDLESS_SIZE = Pattern.compile("[1-9][0-9]{18}|-[1-9][0-9]{0,18}");

    private final Map<String, String> before;
    private final int replicas;
    private final Set<String> named = new HashSet<>();
    private final Map<String, String> changed = new TreeMap<>();
    private final Set<String> reset = new TreeSet<>();

    /** @param replicas fewest that a partition of the topic has */
    public ConfigChanges(TopicConfig before, int replicas) {
        this.before = before.everySetting();
        this.replicas = replicas;
    }

    /** For a topic that is to be created. */
    public static ConfigChanges ofNewTopic() {
        return new ConfigChanges(TopicConfig.DEFAULT, Integer.MAX_VALUE);
    }

    public void set(String name, @Nullable String value) throws RejectedException {
        once(name);
        String text = given(name, value);
        boolean endless = name.equals(TopicConfig.RETENTION_MS)
                ? ENDLESS_TIME.matcher(text).matches()
                : name.equals(TopicConfig.RETENTION_BYTES)
                        && ENDLESS_SIZE.matcher(text).matches();
        changed.put(name, endless ? "-1" : text);
    }

    /**
     * Sets a setting back to its default. Any name is taken: MirrorMaker deletes all that its source has not set. The
     * default of {@code min.insync.replicas} is at most the number of replicas, as for a new topic.
     */
    public void delete(String name) throws RejectedException {
        once(name);
        if (name.equals(TopicConfig.MIN_INSYNC_REPLICAS) && replicas < TopicConfig.DEFAULT.minInsyncReplicas()) {
            changed.put(name, Integer.toString(replicas));
        } else if (OURS.contains(name) && !isUnusedCompactionSetting(name)) {
            reset.add(name);
        }
    }

    /** To name one is refused below the feature level of compaction, even where nothing would change. */
    private boolean isUnusedCompactionSetting(String name) {
        String usual = CompactionConfig.DEFAULT.toMap().get(name);
        return usual != null && usual.equals(before.get(name));
    }

    /** Sets back all that were not named so far. */
    public void deleteOthers() throws RejectedException {
        for (String name : OURS) {
            if (!named.contains(name)) {
                delete(name);
            }
        }
    }

    /** Adds words to a list. */
    public void append(String name, @Nullable String words) throws RejectedException {
        Set<String> list = list(name);
        list.addAll(words(given(name, words)));
        set(name, String.join(",", list));
    }

    /** Takes words out of a list. */
    public void subtract(String name, @Nullable String words) throws RejectedException {
        Set<String> list = list(name);
        list.removeAll(words(given(name, words)));
        set(name, String.join(",", list));
    }

    /** The new values, without those that are taken and forgotten; refuses what asks for something that we don't do. */
    public Map<String, String> changed() throws RejectedException {
        String durability = TopicConfig.DURABILITY;
        boolean syncs =
                reset.contains(durability) || !"os".equals(changed.getOrDefault(durability, before.get(durability)));
        Map<String, String> ours = new TreeMap<>();
        for (Map.Entry<String, String> entry : changed.entrySet()) {
            String problem = KafkaOnlyConfigs.problem(entry.getKey(), entry.getValue(), syncs);
            if (problem != null) {
                throw invalid("bad value '" + entry.getValue() + "' of " + entry.getKey() + ": " + problem);
            }
            if (!KafkaOnlyConfigs.has(entry.getKey())) {
                ours.put(entry.getKey(), entry.getValue());
            }
        }
        return ours;
    }

    /** Those that go back to their default. */
    public Set<String> reset() {
        return Set.copyOf(reset);
    }

    private Set<String> list(String name) throws RejectedException {
        if (name.endsWith(".throttled.replicas")) {
            return new TreeSet<>();
        }
        if (!name.equals(TopicConfig.CLEANUP_POLICY)) {
            throw invalid("topic setting '" + name + "' is not a list, so it can only be set or deleted");
        }
        return words(before.getOrDefault(name, ""));
    }

    private static Set<String> words(String list) {
        Set<String> words = new TreeSet<>();
        List.of(list.split(",")).forEach(word -> words.add(word.strip()));
        words.remove("");
        return words;
    }

    private void once(String name) throws RejectedException {
        if (!named.add(name)) {
            throw new RejectedException(Failure.invalid("topic setting '" + name + "' is specified twice"));
        }
    }

    private static String given(String name, @Nullable String value) throws RejectedException {
        if (value == null) {
            throw invalid("topic setting '" + name + "' has no value");
        }
        return value.strip();
    }

    private static RejectedException invalid(String message) {
        return new RejectedException(Failure.of(ErrorReason.ERROR_REASON_INVALID_CONFIG, message));
    }
}
