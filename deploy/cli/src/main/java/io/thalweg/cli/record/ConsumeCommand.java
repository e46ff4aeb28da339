package io.thalweg.cli.record;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.option.PositionConverter;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.ListedOffset;
import io.thalweg.client.api.admin.TopicDescription;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg consume}. */
@Command(
        name = "consume",
        description =
                "Print the records of a topic. Prints only values unless --format, --key-format or --output json is set.")
final class ConsumeCommand implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "TOPIC", description = "the topic")
    private String topic = "";

    @Option(
            names = "--from",
            paramLabel = "POSITION",
            converter = PositionConverter.class,
            description = "earliest (default), latest, an offset, or a time such as 2026-11-22T08:00:00Z;"
                    + " with --group, earliest or latest, used when there is no committed offset")
    private Position from = Position.earliest();

    @Option(names = "--partition", paramLabel = "P", description = "this partition only (default: -1, all)")
    private int partition = TopicPartitions.ALL;

    @Option(
            names = "--group",
            paramLabel = "G",
            description = "read as a member of this group and commit what was printed (default: empty, no group)")
    private @Nullable String group;

    @Option(names = "--until-end", description = "stop at the end offsets as of the start of the command")
    private boolean untilEnd;

    @Option(names = "--read-uncommitted", description = "also print the records of open and aborted transactions")
    private boolean readUncommitted;

    @Option(
            names = "--rack",
            paramLabel = "RACK",
            description = "read from a replica in this rack if there is one (default: empty, from the leaders)")
    private String rack = "";

    @Option(names = "--max", paramLabel = "N", description = "stop after this many records")
    private @Nullable Long max;

    @Option(names = "--format", paramLabel = "TEMPLATE", description = RecordPrinter.TEMPLATE_HELP)
    private @Nullable String format;

    @Mixin
    private final FormatOptions data = new FormatOptions();

    @Option(
            names = "--key",
            paramLabel = "KEY",
            description = "print only records with this key, written in --key-format; fast with key.index=true")
    private @Nullable String key;

    @Mixin
    private final WhereOption where = new WhereOption();

    ConsumeCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException {
        leaveOutEmptyGroup();
        checkFormats();
        checkGroup();
        where.parse(group != null);
        if (max != null && max < 0) {
            throw new IllegalArgumentException("--max must not be negative");
        }
        try (ThalwegClient client = cluster.connect("consume", rack)) {
            RecordFormats formats = data.decoding(client.schemas(), output.json() || format != null, terminal);
            RecordWriter writer = RecordPrinter.of(output.json(), format, formats, terminal)::print;
            TopicDescription described = cluster.await(client.admin().describeTopic(topic));
            List<TopicPartition> wanted = TopicPartitions.select(
                    topic, partition, described.partitions().size());
            var progress = new GroupProgress(
                    wanted, from, asked -> cluster.await(client.admin().backlog(asked)));
            byte[] indexedKey = indexedKey(described, formats.key());
            Map<TopicPartition, Long> ends = untilEnd || indexedKey != null ? ends(client, wanted) : Map.of();
            var indexed = new KeyOutput(writer, terminal, max == null ? Long.MAX_VALUE : max);
            boolean lookedUp = indexedKey != null && printFromIndex(client, indexedKey, ends, indexed);
            if (lookedUp && untilEnd) {
                return 0;
            }
            UntilEnd end = untilEnd ? untilEnd(client, ends, progress) : null;
            var watch = new ClusterWatch(
                    () -> client.admin()
                            .describeTopic(topic)
                            .thenAccept(now -> ClusterWatch.requireSame(described, now.topicId())),
                    cluster.timeout(),
                    terminal::note,
                    System.nanoTime());
            try (var interruption = Interruption.install();
                    Consumer<byte[], byte[]> consumer = consumer(client)) {
                interruption.onRequest(consumer::wakeup);
                if (group != null && (untilEnd || from instanceof Position.Latest)) {
                    progress.commitStart(consumer);
                }
                FieldFormat documents = data.documents(client.schemas(), terminal);
                Predicate<ConsumerRecord<byte[], byte[]>> prints = start(client, consumer, wanted)
                        .and(keyFilter(formats.key()))
                        .and(indexed::lacks)
                        .and(record -> !DeadLetter.isForOtherGroup(record, group == null ? "" : group))
                        .and(record -> where.accepts(record, documents));
                if (lookedUp) {
                    ends.forEach(consumer::seek);
                }
                new ConsumeLoop(consumer, described, writer, terminal, prints, group != null, indexed.left())
                        .run(end, watch, interruption);
                where.notes().forEach(terminal::note);
            }
        }
        return 0;
    }

    private UntilEnd untilEnd(ThalwegClient client, Map<TopicPartition, Long> ends, GroupProgress progress) {
        boolean split = group != null
                && !cluster.await(client.admin().listTopicSplits(topic)).isEmpty();
        return new UntilEnd(ends, progress, split, cluster.deliveryTimeout(), System.nanoTime());
    }

    private Consumer<byte[], byte[]> consumer(ThalwegClient client) {
        ConsumerBuilder<byte[], byte[]> builder = client.<byte[], byte[]>consumer(Serdes.bytes(), Serdes.bytes());
        // The loop omits the redeliveries of other groups, so that it commits past them.
        builder.includeRedeliveries();
        if (group != null) {
            builder.group(group);
        }
        if (readUncommitted) {
            builder.isolation(Isolation.READ_UNCOMMITTED);
        }
        return builder.build();
    }

    /** Returns the bytes of {@code --key} if its history is what a scan would print, and otherwise null. */
    private byte @Nullable [] indexedKey(TopicDescription described, FieldFormat keys) {
        boolean wholeHistory = !readUncommitted && !where.isSet() && from instanceof Position.Earliest;
        return key != null && wholeHistory && "true".equals(described.config().get("key.index"))
                ? keys.onlyMatch(key)
                : null;
    }

    /** Returns whether the key index gave all records below the ends. Otherwise a scan must print the rest. */
    private boolean printFromIndex(ThalwegClient client, byte[] bytes, Map<TopicPartition, Long> ends, KeyOutput out)
            throws IOException {
        try {
            out.print(
                    client.keys(topic, Serdes.bytes(), Serdes.bytes())
                            .allowTruncated()
                            .history(bytes),
                    record -> record.offset() < ends.getOrDefault(record.topicPartition(), 0L));
            return true;
        } catch (ThalwegException e) {
            terminal.note("reading every record, because the lookup in the key index failed: " + e.getMessage());
            return false;
        }
    }

    /** Reports a wrong template or key before the command connects. */
    private void checkFormats() {
        RecordFormats formats = data.withoutSchemas();
        RecordPrinter.of(output.json(), format, formats, terminal);
        keyFilter(formats.key());
    }

    /** Scripts give an empty name where they want no group. */
    private void leaveOutEmptyGroup() {
        if (group != null && group.isEmpty()) {
            terminal.err().println("note: --group is empty: reading without a group");
            group = null;
        }
    }

    private Predicate<ConsumerRecord<byte[], byte[]>> keyFilter(FieldFormat keys) {
        if (key == null) {
            return record -> true;
        }
        if (group != null) {
            throw new IllegalArgumentException(
                    "--key cannot be combined with --group, which would commit the records that are not printed");
        }
        Predicate<byte[]> matcher = keys.keyMatcher(key);
        return record -> {
            keys.select(record);
            return record.key() != null && matcher.test(record.key());
        };
    }

    private void checkGroup() {
        boolean latest = from instanceof Position.Latest;
        if (group != null && group.isBlank()) {
            throw new IllegalArgumentException("--group requires a name; omit it to read without a group");
        }
        if (group != null && !latest && !(from instanceof Position.Earliest)) {
            throw new IllegalArgumentException(
                    "with --group, --from must be earliest or latest; use `thalweg group reset " + group
                            + " --to …` to move the group to an offset or a time");
        }
    }

    private Map<TopicPartition, Long> ends(ThalwegClient client, List<TopicPartition> wanted) {
        if (untilEnd && !readUncommitted) {
            return new StableEnds(
                            asked -> list(client, asked, Position.latest()),
                            pause -> LockSupport.parkNanos(pause.toNanos()),
                            terminal::note)
                    .of(wanted);
        }
        Map<TopicPartition, Long> ends = new HashMap<>();
        list(client, wanted, Position.latest())
                .forEach((each, listed) -> ends.put(each, readUncommitted ? listed.highWatermark() : listed.offset()));
        return ends;
    }

    private Map<TopicPartition, ListedOffset> list(
            ThalwegClient client, List<TopicPartition> wanted, Position position) {
        Map<TopicPartition, Position> asked = new HashMap<>();
        wanted.forEach(each -> asked.put(each, position));
        return cluster.await(client.admin().listOffsets(asked));
    }

    /** Lets the consumer begin where it shall, and returns which records are to be printed. */
    private Predicate<ConsumerRecord<byte[], byte[]>> start(
            ThalwegClient client, Consumer<byte[], byte[]> consumer, List<TopicPartition> wanted) {
        if (group != null && partition == TopicPartitions.ALL) {
            consumer.subscribe(List.of(topic));
            return record -> true;
        }
        consumer.assign(wanted);
        if (group != null) {
            return record -> true;
        }
        if (from instanceof Position.Earliest || from instanceof Position.Latest) {
            wanted.forEach(each -> consumer.seek(each, from));
            return record -> true;
        }
        var beginning = new Beginning(from, list(client, wanted, from));
        beginning.offsets().forEach(consumer::seek);
        String note = beginning.note(!untilEnd);
        if (note != null) {
            terminal.note(note);
        }
        return beginning::reached;
    }
}
