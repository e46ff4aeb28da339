package io.thalweg.system.chaos.load;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.cluster.Patience;
import io.thalweg.system.chaos.history.CopyGroup;
import io.thalweg.system.chaos.history.Finding;
import io.thalweg.system.chaos.history.LogHistory;
import io.thalweg.system.chaos.history.Sight;
import io.thalweg.system.chaos.history.Transaction;
import io.thalweg.system.chaos.history.TransactionHistory;
import io.thalweg.system.chaos.history.TransactionRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Transactional writers on an input topic, groups that copy it exactly once to an output topic, and readers of
 * committed records on both topics. Each group has two members, and one is replaced from time to time.
 */
public final class TransactionLoad {
    public static final Topic INPUT = new Topic("transactions", 3);
    public static final Topic OUTPUT = new Topic("copies", 3);

    private static final int COMMITS_BETWEEN_FAULTS = 5;
    private static final long REPLACE_MILLIS = 7_000;

    private final ThalwegClient observer;
    private final Recorder recorder;
    private final TransactionRecorder history = new TransactionRecorder();
    private final List<TransactionLibrary.Copier> copiers;
    private final List<TransactionWriter> writers;
    private final List<Runnable> readers;
    /** The handles of the members, two for each group. */
    private final List<Runnable> members = new ArrayList<>();

    private final Worker replacements;
    private final List<String> unstable = new ArrayList<>();
    private final Map<String, List<Sight>> inputDumps = new TreeMap<>();
    private final Map<String, List<Sight>> outputDumps = new TreeMap<>();
    private int replaced;

    /** @param observer a client whose requests do not time out while the cluster is healthy */
    public TransactionLoad(ThalwegClient observer, TransactionLibrary library, Recorder recorder, long seed) {
        this.observer = observer;
        this.recorder = recorder;
        for (Topic topic : List.of(INPUT, OUTPUT)) {
            NewTopic wanted =
                    NewTopic.named(topic.name()).partitions(topic.partitions()).replicas(BrokerSet.SIZE);
            observer.admin().createTopic(wanted).join();
        }
        this.writers = List.of(
                new TransactionWriter(library, history, recorder, 1, false, seed + 1),
                new TransactionWriter(library, history, recorder, 2, false, seed + 2),
                new TransactionWriter(library, history, recorder, 3, true, seed + 3));
        this.readers = List.of(
                library.reader("input-reader", INPUT, history::readInput),
                library.reader("output-reader", OUTPUT, history::readOutput));
        this.copiers = library.copiers();
        for (int slot = 0; slot < 2 * copiers.size(); slot++) {
            members.add(startMember(slot));
        }
        this.replacements = Worker.start(
                "copier-changes", recorder, () -> REPLACE_MILLIS, this::replace, () -> members.forEach(Runnable::run));
    }

    private Runnable startMember(int slot) {
        int index = 1 + slot / 2;
        return copiers.get(index - 1).start(group(index), index, "copier-" + slot);
    }

    private static String group(int index) {
        return "copiers-" + index;
    }

    private void replace() {
        int slot = replaced++ % members.size();
        members.get(slot).run();
        members.set(slot, startMember(slot));
    }

    /** Waits for a few more commits; fails with {@code IllegalStateException} if they take too long. */
    public void awaitCommits(Duration limit) {
        int goal = history.commits() + COMMITS_BETWEEN_FAULTS;
        if (!Patience.until(limit, () -> history.commits() >= goal || isSpoiled())) {
            throw new IllegalStateException("transactions do not commit after " + limit + " without a fault");
        }
    }

    private boolean isSpoiled() {
        return !recorder.surprises().isEmpty();
    }

    /** On a healthy cluster: stops the writers, waits until the groups have copied everything, and stops the rest. */
    public void end(Duration limit) {
        writers.forEach(TransactionWriter::pause);
        awaitStable(INPUT, limit);
        writers.forEach(TransactionWriter::end);
        if (unstable.isEmpty()) {
            awaitStable(INPUT, limit);
        }
        if (unstable.isEmpty() && !isSpoiled()) {
            awaitCopies(Dump.of(observer, "input", INPUT), limit);
        }
        replacements.end();
        awaitStable(OUTPUT, limit);
        readers.forEach(Runnable::run);
    }

    private void awaitStable(Topic topic, Duration limit) {
        if (!Patience.until(limit, () -> unstablePartitions(topic).isEmpty())) {
            unstable.addAll(unstablePartitions(topic));
        }
    }

    private List<String> unstablePartitions(Topic topic) {
        return observer
                .admin()
                .listOffsets(Reader.partitions(topic).stream()
                        .collect(Collectors.toMap(Function.identity(), partition -> Position.latest())))
                .join()
                .entrySet()
                .stream()
                .filter(end -> end.getValue().offset() < end.getValue().highWatermark())
                .map(end -> end.getKey() + " with " + end.getValue())
                .toList();
    }

    private void awaitCopies(List<Sight> input, Duration limit) {
        for (int index = 1; index <= copiers.size(); index++) {
            int group = index;
            if (!Patience.until(limit, () -> covers(describe(group), input))) {
                recorder.surprise(group(group), "has not copied the whole input after " + limit);
            }
        }
    }

    private static boolean covers(CopyGroup group, List<Sight> input) {
        return input.stream()
                .allMatch(record -> record.offset() < group.committed().getOrDefault(record.partition(), 0L));
    }

    private CopyGroup describe(int index) {
        return new CopyGroup(
                group(index),
                index,
                GroupLoad.committed(observer.admin().describeGroup(group(index)).join()));
    }

    /** After {@link #end}: reads both topics from a broker that leads all their partitions. */
    public void dump(String broker) {
        // A reader cannot reach the end of a partition with an open transaction.
        if (unstable.isEmpty()) {
            inputDumps.put(broker, Dump.of(observer, "dump of " + broker, INPUT));
            outputDumps.put(broker, Dump.of(observer, "dump of " + broker, OUTPUT));
        }
    }

    /** After the dumps: checks the history. */
    public List<Finding> findings(Consumer<String> report) {
        List<CopyGroup> groups = new ArrayList<>();
        for (int index = 1; index <= copiers.size(); index++) {
            groups.add(describe(index));
        }
        List<Transaction> transactions = history.transactions();
        report.accept("transactions: "
                + transactions.stream()
                        .collect(Collectors.groupingBy(Transaction::outcome, TreeMap::new, Collectors.counting()))
                + ", " + transactions.stream().filter(Transaction::fenced).count() + " fenced; "
                + history.inputReads().size() + " records and "
                + history.outputReads().size() + " copies read");
        return TransactionRules.findings(new TransactionHistory(
                transactions,
                new LogHistory(List.of(), history.inputReads(), List.of(), inputDumps),
                history.firstReadNanos(),
                groups,
                new LogHistory(List.of(), history.outputReads(), List.of(), outputDumps),
                unstable));
    }
}
