package io.thalweg.broker.kafka.admin.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Kafka's topic settings that we do not have. A value is taken, and forgotten, if it concerns only Kafka's files or
 * asks for what happens anyway. Pure.
 */
final class KafkaOnlyConfigs {

    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,19}");
    private static final String ENDLESS = Long.toString(Long.MAX_VALUE);

    /** Kafka's own default of a limit on a record, the largest array, is a few bytes below that of an int. */
    private static final Pattern NO_SIZE_LIMIT = Pattern.compile("21474836[34][0-9]");

    private static final List<String> FLUSHING = List.of("flush.messages", "flush.ms");

    private record Rule(Predicate<String> takes, String otherwise) {}

    private static final Map<String, Rule> RULES = rules();

    private KafkaOnlyConfigs() {}

    static boolean has(String name) {
        return RULES.containsKey(name);
    }

    /**
     * Why the value can't be taken; null if it can, or the setting is none of these.
     *
     * @param syncs whether the topic acknowledges only what is on the disks
     */
    static @Nullable String problem(String name, String value, boolean syncs) {
        Rule rule = RULES.get(name);
        if (!syncs && FLUSHING.contains(name) && !value.equals(ENDLESS)) {
            return "with durability=os the operating system decides when to sync; set durability=fsync instead";
        }
        return rule == null || rule.takes().test(value) ? null : rule.otherwise();
    }

    private static Map<String, Rule> rules() {
        Map<String, Rule> rules = new HashMap<>();
        Rule number = new Rule(NUMBER.asMatchPredicate(), "expected a whole number");
        add(rules, number, "segment.bytes", "segment.ms", "segment.jitter.ms", "segment.index.bytes");
        add(rules, number, "internal.segment.bytes", "index.interval.bytes", "file.delete.delay.ms");
        add(rules, number, "flush.messages", "flush.ms");
        // Kafka too looks at these only if it compresses by itself, or has remote storage.
        add(rules, number, "compression.gzip.level", "compression.lz4.level", "compression.zstd.level");
        add(rules, number, "local.retention.ms", "local.retention.bytes");
        add(rules, number, "remote.copy.lag.ms", "remote.copy.lag.bytes");
        Rule flag = new Rule(
                value -> value.equalsIgnoreCase("true") || value.equalsIgnoreCase("false"), "expected true or false");
        add(rules, flag, "preallocate", "remote.log.copy.disable", "remote.log.delete.on.disable");
        add(rules, flag, "message.downconversion.enable");
        add(rules, new Rule(value -> true, ""), "message.format.version");
        addChoices(rules);
        return Map.copyOf(rules);
    }

    private static void addChoices(Map<String, Rule> rules) {
        add(
                rules,
                only("producer", "brokers store batches unchanged, so set the compression in the producer"),
                "compression.type");
        add(rules, only("CreateTime", "records keep the timestamp that the producer set"), "message.timestamp.type");
        add(
                rules,
                only(ENDLESS, "brokers do not validate record timestamps, and retention uses the append time"),
                "message.timestamp.before.max.ms",
                "message.timestamp.after.max.ms",
                "message.timestamp.difference.max.ms");
        add(
                rules,
                only("false", "an out-of-sync replica becomes the leader only through `thalweg partition recover`"),
                "unclean.leader.election.enable");
        add(rules, only("false", "tiered storage is not supported"), "remote.storage.enable");
        add(rules, only("false", "share groups are not supported"), "errors.deadletterqueue.group.enable");
        add(
                rules,
                new Rule(String::isEmpty, "throttle a reassignment with `thalweg partition reassign --throttle`"),
                "leader.replication.throttled.replicas",
                "follower.replication.throttled.replicas");
        add(
                rules,
                new Rule(
                        NO_SIZE_LIMIT.asMatchPredicate(),
                        "brokers do not decompress batches on append; max.message.bytes limits the batch size"),
                "max.decompressed.message.bytes");
    }

    private static Rule only(String taken, String why) {
        return new Rule(taken::equalsIgnoreCase, "Thalweg supports only " + taken + ": " + why);
    }

    private static void add(Map<String, Rule> rules, Rule rule, String... names) {
        for (String name : names) {
            rules.put(name, rule);
        }
    }
}
