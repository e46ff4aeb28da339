package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.driver.Codec;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.load.Workload.Kind;
import io.thalweg.benchmark.load.Workload.Records;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** All scenarios. One thing differs from the base at a time: 1 KB, twelve partitions, one producer, no compression. */
public final class Catalogue {
    /** A warm-up that makes many calls, and leaves CPU time to the JIT compilers. */
    private static final String PACED = "latency-10000";

    private static final String SINGLE = "single-100b";
    private static final String APPEND = "key-append";
    private static final String HOT_LOOKUP = "key-lookup-hot";

    private static final int KB = 1_000;
    private static final int SMALL = 100;
    private static final int LARGE = 10_000;
    private static final int PARTITIONS = 12;
    private static final int MANY = 1_000;
    private static final int IDLE_CONSUMER_PARTITIONS = 5_000;
    private static final int VERY_MANY = 10_000;
    private static final int KEYS = 10_000;
    private static final long BACKLOG_RECORDS = 5_000;
    private static final long GB = 1_000_000_000L;
    private static final long KEPT_BYTES = 200_000_000;
    private static final ProducerSpec DEFAULT = new ProducerSpec(16 << 10, 5, Codec.NONE);
    private static final ProducerSpec BIG = new ProducerSpec(256 << 10, 10, Codec.NONE);
    private static final ProducerSpec UNBATCHED = new ProducerSpec(1, 0, Codec.NONE);
    private static final ProducerSpec AT_ONCE = new ProducerSpec(16 << 10, 0, Codec.NONE);

    private final List<Scenario> scenarios = new ArrayList<>();
    private final long consumedBytes;
    private final long dayBytes;

    /** @param quick whether less is written, so that it takes minutes */
    public Catalogue(boolean quick) {
        consumedBytes = quick ? GB / 10 : GB;
        dayBytes = quick ? GB / 5 : 20 * GB;
        singles(quick);
        produce(Section.PRODUCE, "produce", DEFAULT);
        produce(Section.PRODUCE_LARGE, "large", BIG);
        partitions();
        latency();
        consume();
        transactions();
        queues();
        byKey(quick);
        scenarios.addAll(Interfaces.scenarios(quick));
        mixedRetention();
        day();
        others();
        newBrokers(quick);
        tiering(quick);
        if (!quick) {
            sustained();
        }
    }

    private void singles(boolean quick) {
        Records many = new Records(SMALL, 0, 200, 0, 0, 0);
        other(SINGLE, "100 B, 200 producers", Section.SINGLE, Kind.SINGLE, many, 3);
        scenarios.add(scenarios.get(scenarios.size() - 1).with(Durability.FSYNC));
        Records few = new Records(SMALL, 0, 20, 0, 0, 0);
        other(SINGLE + "-20x", "100 B, 20 producers", Section.SINGLE, Kind.SINGLE, few, 3);
        if (!quick) {
            other(SINGLE + "-5min", "100 B, 200 producers", Section.LONG_SINGLE, Kind.SINGLE, many, 3);
        }
    }

    private void produce(Section section, String prefix, ProducerSpec spec) {
        sized(section, prefix + "-1kb-12p", "1 KB, 12 partitions", KB, PARTITIONS, spec);
        addBothDurabilities();
        sized(section, prefix + "-1kb-1p", "1 KB, 1 partition", KB, 1, spec);
        sized(section, prefix + "-100b-12p", "100 B, 12 partitions", SMALL, PARTITIONS, spec);
        sized(section, prefix + "-100b-1p", "100 B, 1 partition", SMALL, 1, spec);
        sized(section, prefix + "-10kb-12p", "10 KB, 12 partitions", LARGE, PARTITIONS, spec);
        for (Codec codec : List.of(Codec.LZ4, Codec.ZSTD)) {
            String name = codec.name().toLowerCase(Locale.ROOT);
            ProducerSpec packed = new ProducerSpec(spec.batchBytes(), spec.lingerMillis(), codec);
            sized(section, prefix + "-1kb-12p-" + name, "1 KB, 12 partitions, " + name, KB, PARTITIONS, packed);
        }
        scenarios.add(new Scenario(
                prefix + "-1kb-12p-4x",
                "1 KB, 12 partitions, 4 producers",
                section,
                Kind.PRODUCE,
                topic(PARTITIONS, 3),
                spec,
                new Records(KB, 0, 4, 0, 0, 0),
                null));
    }

    private void sized(Section section, String name, String title, int bytes, int partitions, ProducerSpec spec) {
        Records records = new Records(bytes, 0, 1, 0, 0, 0);
        scenarios.add(new Scenario(name, title, section, Kind.PRODUCE, topic(partitions, 3), spec, records, null));
    }

    /** Adds two variants of the last scenario, in which all systems have the same durability. */
    private void addBothDurabilities() {
        Scenario last = scenarios.get(scenarios.size() - 1);
        scenarios.add(last.with(Durability.FSYNC));
        scenarios.add(last.with(Durability.PAGE_CACHE));
    }

    private void partitions() {
        keyed("keys-1kb-12p", "1 KB with keys, 12 partitions alone", PARTITIONS, 0);
        keyed("keys-1kb-1000p", "1 KB with keys, 1,000 partitions", MANY, 0);
        keyed("keys-1kb-12p-beside-1000p", "1 KB with keys, 12 partitions beside 1,000 idle ones", PARTITIONS, MANY);
        keyed(
                "keys-1kb-12p-beside-10000p",
                "1 KB with keys, 12 partitions beside 10,000 idle ones",
                PARTITIONS,
                VERY_MANY);
    }

    private void keyed(String name, String title, int partitions, int idle) {
        Records records = new Records(KB, KEYS, 1, 0, 0, idle);
        scenarios.add(new Scenario(
                name, title, Section.PARTITIONS, Kind.PRODUCE, topic(partitions, 3), DEFAULT, records, null));
    }

    private void latency() {
        for (int rate : List.of(1_000, 10_000)) {
            scenarios.add(new Scenario(
                    "latency-" + rate,
                    String.format(Locale.ROOT, "%,d records/s of 1 KB", rate),
                    Section.LATENCY,
                    Kind.LATENCY,
                    topic(PARTITIONS, 3),
                    AT_ONCE,
                    new Records(KB, 0, 1, rate, 0, 0),
                    null));
            addBothDurabilities();
        }
    }

    private void consume() {
        for (Kind kind : List.of(Kind.CONSUME_HOT, Kind.CONSUME_COLD)) {
            String how = kind == Kind.CONSUME_HOT ? "hot" : "cold";
            consume(kind, "consume-" + how + "-1kb", "1 KB, " + how, KB);
            consume(kind, "consume-" + how + "-100b", "100 B, " + how, SMALL);
        }
        scenarios.add(new Scenario(
                "consume-cold-1000p",
                "1 KB, cold, one of 1,000 partitions",
                Section.CONSUME,
                Kind.CONSUME_ONE_COLD,
                topic(MANY, 3),
                DEFAULT,
                new Records(KB, 0, 1, 0, consumedBytes / 2, 0),
                null));
        scenarios.add(new Scenario(
                "consume-behind",
                "1 KB, 3 s behind a saturated producer",
                Section.CONSUME,
                Kind.CONSUME_BEHIND,
                topic(PARTITIONS, 3),
                BIG,
                new Records(KB, 0, 1, 0, 0, 0),
                null));
    }

    private void consume(Kind kind, String name, String title, int bytes) {
        Records records = new Records(bytes, 0, 1, 0, consumedBytes, 0);
        scenarios.add(new Scenario(name, title, Section.CONSUME, kind, topic(PARTITIONS, 3), BIG, records, null));
    }

    private void transactions() {
        loops("transactions-32", "32 loops, 10 records per transaction", Kind.TRANSACTIONS, 32, 32);
        loops("transactions-1", "1 loop, 10 records per transaction", Kind.TRANSACTIONS, 1, 1);
        loops("listener-exactly-once", "listener, exactly once", Kind.LISTEN_EXACTLY_ONCE, 1, PARTITIONS);
        loops("listener-at-least-once", "listener, at least once", Kind.LISTEN_AT_LEAST_ONCE, 1, PARTITIONS);
    }

    private void loops(String name, String title, Kind kind, int loops, int partitions) {
        Records records = new Records(SMALL, KEYS, loops, 0, partitions * BACKLOG_RECORDS * SMALL, 0);
        scenarios.add(new Scenario(name, title, Section.TRANSACTIONS, kind, topic(partitions, 3), BIG, records, null));
    }

    private void queues() {
        queue("queue-8", "8 workers, no work", Kind.QUEUE, 8, consumedBytes / 2);
        queue("queue-300", "300 workers, 5 ms per record", Kind.QUEUE_WITH_WORK, 300, consumedBytes / 20);
    }

    private void queue(String name, String title, Kind kind, int workers, long bytes) {
        Records records = new Records(SMALL, 0, workers, 0, bytes, 0);
        scenarios.add(new Scenario(name, title, Section.QUEUES, kind, topic(3, 3), DEFAULT, records, null));
    }

    private void byKey(boolean quick) {
        int callers = 16;
        int keys = 100_000;
        byKey("key-lookup", "the latest record of 100,000 keys", Kind.LOOKUP, KB, keys, callers);
        byKey(HOT_LOOKUP, "the latest record of 1,000 keys", Kind.LOOKUP, KB, MANY, callers);
        int uncached = quick ? keys : 3 * keys;
        String title = String.format(Locale.ROOT, "the latest record of %,d keys, in the page cache", uncached);
        byKey("key-lookup-page-cache", title, Kind.LOOKUP, KB, uncached, callers);
        byKey("key-lookup-100-hot", "100 of 1,000 keys per call", Kind.MULTI_LOOKUP, KB, MANY, callers);
        byKey("key-lookup-100", "100 of 100,000 keys per call", Kind.MULTI_LOOKUP, KB, keys, callers);
        byKey(APPEND, "conditional appends to 1,600 keys", Kind.CONDITIONAL_APPEND, KB, 100 * callers, callers);
        scenarios.add(scenarios.get(scenarios.size() - 1).with(Durability.PAGE_CACHE));
        byKey(APPEND + "-100b", "conditional appends of 100 B", Kind.CONDITIONAL_APPEND, SMALL, 100 * callers, callers);
        byKey(APPEND + "-async", "320 conditional appends in flight", Kind.ASYNC_APPEND, KB, 100 * callers, callers);
        byKey(APPEND + "-async-100b", "the same with 100 B", Kind.ASYNC_APPEND, SMALL, 100 * callers, callers);
        byKey("key-index-1kb", "1 KB, 12 partitions", Kind.UNINDEXED_PRODUCE, KB, keys, 1);
        byKey("key-index-100b", "100 B, 12 partitions", Kind.UNINDEXED_PRODUCE, SMALL, keys, 1);
    }

    private void byKey(String name, String title, Kind kind, int bytes, int keys, int threads) {
        Section section = kind.needsKeyIndex() ? Section.KEY_CALLS : Section.KEY_INDEX;
        Records records = new Records(bytes, keys, threads, 0, 0, 0);
        scenarios.add(new Scenario(name, title, section, kind, topic(PARTITIONS, 3), DEFAULT, records, null));
    }

    private void mixedRetention() {
        scenarios.add(new Scenario(
                "mixed-retention",
                "1 KB, a tenth kept forever, the rest up to 100 MB per partition",
                Section.RETENTION,
                Kind.MIXED_RETENTION,
                new TopicSpec("", PARTITIONS, 3, Durability.FSYNC, KEPT_BYTES / 2),
                BIG,
                new Records(KB, 0, 1, 0, 0, 0),
                null));
    }

    private void others() {
        // With one replica, no replication traffic hides the cost of the consumer.
        scenarios.add(new Scenario(
                "idle-consumer",
                "5,000 partitions with one replica",
                Section.IDLE_CONSUMER,
                Kind.CONSUME_IDLE,
                topic(IDLE_CONSUMER_PARTITIONS, 1),
                DEFAULT,
                new Records(KB, 0, 0, 0, 0, 0),
                null));
        Records paced = new Records(SMALL, 0, 1, 1_000, 0, 0);
        other("kill-leader", "a broker that leads partitions", Section.FAILOVER, Kind.KILL_LEADER, paced, 3);
        other(
                "kill-controller",
                "the broker that leads the metadata",
                Section.FAILOVER,
                Kind.KILL_CONTROLLER,
                paced,
                3);
        other("idle", "no partitions in use", Section.IDLE, Kind.IDLE, new Records(KB, 0, 0, 0, 0, 0), 3);
        other("idle-1000p", "1,000 partitions", Section.IDLE, Kind.IDLE, new Records(KB, 0, 0, 0, 0, MANY), 3);
        other("idle-10000p", "10,000 partitions", Section.IDLE, Kind.IDLE, new Records(KB, 0, 0, 0, 0, VERY_MANY), 3);
        for (int gigabytes : List.of(5, 20)) {
            other(
                    "restart-" + gigabytes + "gb",
                    gigabytes + " GB of log",
                    Section.RESTART,
                    Kind.RESTART,
                    new Records(LARGE, 0, 1, 0, gigabytes * GB, 0),
                    1);
        }
    }

    private void newBrokers(boolean quick) {
        scenarios.add(new Scenario(
                "first-minute",
                "1 KB, 12 partitions that keep 200 MB each",
                Section.START,
                Kind.PRODUCE,
                new TopicSpec("", PARTITIONS, 3, Durability.FSYNC, KEPT_BYTES),
                DEFAULT,
                new Records(KB, 0, 1, 0, 0, 0),
                null));
        scenarios.add(new Scenario(
                "stored-100b",
                "100 B, one record per batch, 24 partitions",
                Section.STORED,
                Kind.STORED,
                topic(2 * PARTITIONS, 3),
                UNBATCHED,
                new Records(SMALL, 0, 1, 0, quick ? GB / 500 : GB / 10, 0),
                null));
        int perTopic = quick ? MANY / 10 : MANY;
        for (int partitions : quick ? List.of(2 * perTopic) : List.of(VERY_MANY, 5 * VERY_MANY)) {
            scenarios.add(new Scenario(
                    "scale-" + partitions + "p",
                    String.format(Locale.ROOT, "%,d partitions", partitions),
                    Section.SCALE,
                    Kind.SCALE,
                    topic(perTopic, 3),
                    UNBATCHED,
                    new Records(SMALL, 0, 1, 0, 0, partitions - perTopic),
                    null));
        }
    }

    private void tiering(boolean quick) {
        scenarios.add(new Scenario(
                "tier-transfer",
                quick ? "1 KB, 1 partition" : "1 KB, 3 partitions",
                Section.TIER_TRANSFER,
                Kind.TIER_TRANSFER,
                topic(quick ? 1 : 3, 3),
                BIG,
                new Records(KB, 0, 1, 0, 3 * consumedBytes / 2, 0),
                null));
        // Two records fill a segment.
        int recordBytes = 16 * KB;
        for (long segments : quick ? List.of(150L) : List.of(150L, 5_000L)) {
            other(
                    "tier-segments-" + segments,
                    String.format(Locale.ROOT, "%,d segments", segments),
                    Section.TIER_SEGMENTS,
                    Kind.TIER_SEGMENTS,
                    new Records(recordBytes, 0, 1, 0, 2 * segments * recordBytes, 0),
                    1);
        }
    }

    private void day() {
        scenarios.add(new Scenario(
                dayBytes < GB ? "day-short" : "day-20gb",
                String.format(Locale.ROOT, "%,d records of 1 KB", dayBytes / KB),
                Section.DAY,
                Kind.DAY,
                new TopicSpec("", PARTITIONS, 3, Durability.FSYNC, KEPT_BYTES),
                BIG,
                new Records(KB, 0, 1, 0, dayBytes, 0),
                null));
    }

    private void sustained() {
        scenarios.add(new Scenario(
                "sustained-10min",
                "1 KB, 12 partitions",
                Section.SUSTAINED,
                Kind.PRODUCE,
                new TopicSpec("", PARTITIONS, 3, Durability.FSYNC, KEPT_BYTES),
                BIG,
                new Records(KB, 0, 1, 0, 0, 0),
                null));
    }

    private void other(String name, String title, Section section, Kind kind, Records records, int replicas) {
        ProducerSpec spec = kind == Kind.RESTART ? BIG : AT_ONCE;
        scenarios.add(new Scenario(name, title, section, kind, topic(PARTITIONS, replicas), spec, records, null));
    }

    private static TopicSpec topic(int partitions, int replicas) {
        return new TopicSpec("", partitions, replicas, Durability.FSYNC, 0);
    }

    /** Returns the workloads that the processes of a step must have run before it is measured. */
    public List<Scenario> warmUps(Step step) {
        Scenario measured = step.scenario();
        List<String> names = switch (measured.section()) {
            case SUSTAINED, IDLE, RESTART, START, STORED, SCALE, TIER_TRANSFER, TIER_SEGMENTS -> List.of();
            case FAILOVER, IDLE_CONSUMER, LATENCY, BUSY -> List.of(PACED);
            case SINGLE ->
                named(List.of(PACED)).get(0).runsOn(step.system())
                        ? List.of(PACED, measured.name().replace("-fsync", ""))
                        : List.of(measured.name());
            case LONG_SINGLE -> List.of(PACED, SINGLE);
            case DAY, RETENTION -> List.of("large-1kb-12p");
            case PARTITIONS -> List.of("keys-1kb-12p");
            case CONSUME ->
                measured.kind() == Kind.CONSUME_BEHIND
                        ? List.of(measured.name())
                        : List.of(measured.records().bytes() == SMALL ? "consume-hot-100b" : "consume-hot-1kb");
            case TRANSACTIONS -> List.of(measured.kind().needsListener() ? "listener-exactly-once" : "transactions-32");
            case KEY_CALLS ->
                List.of(
                        switch (measured.kind()) {
                            // A read that misses the cache runs other code.
                            case LOOKUP -> measured.name().equals(HOT_LOOKUP) ? HOT_LOOKUP : "key-lookup";
                            case MULTI_LOOKUP -> "key-lookup-100-hot";
                            case ASYNC_APPEND -> APPEND + "-async";
                            default -> APPEND;
                        });
            case NODE, COMMANDS, COPIES -> List.of(measured.name().replace("-large", "-small"));
            case CALLS -> List.of(measured.kind() == Kind.QUEUE_CALLS ? "one-job-16" : "one-transaction-16");
            case PRODUCE, PRODUCE_LARGE, QUEUES, KEY_INDEX -> List.of(measured.name());
        };
        return names.stream()
                .flatMap(name ->
                        scenarios.stream().filter(scenario -> scenario.name().equals(name)))
                .toList();
    }

    public List<Scenario> all() {
        return List.copyOf(scenarios);
    }

    /**
     * Those whose names match, in the order of the catalogue.
     *
     * @param names of scenarios or sections in any case, with {@code *} for any letters; none for all
     * @throws IllegalArgumentException if one matches nothing; the message lists the names
     */
    public List<Scenario> named(Collection<String> names) {
        if (names.isEmpty()) {
            return all();
        }
        List<Pattern> patterns = names.stream().map(Catalogue::pattern).toList();
        for (String name : names) {
            Pattern pattern = pattern(name);
            if (scenarios.stream().noneMatch(scenario -> matches(pattern, scenario))) {
                throw new IllegalArgumentException("unknown scenario " + name + "; the scenarios are: "
                        + scenarios.stream().map(Scenario::name).collect(Collectors.joining(", ")));
            }
        }
        return scenarios.stream()
                .filter(scenario -> patterns.stream().anyMatch(pattern -> matches(pattern, scenario)))
                .toList();
    }

    private static Pattern pattern(String name) {
        return Pattern.compile("\\Q" + name.replace("*", "\\E.*\\Q") + "\\E", Pattern.CASE_INSENSITIVE);
    }

    private static boolean matches(Pattern pattern, Scenario scenario) {
        return pattern.matcher(scenario.name()).matches()
                || pattern.matcher(scenario.section().name()).matches();
    }
}
