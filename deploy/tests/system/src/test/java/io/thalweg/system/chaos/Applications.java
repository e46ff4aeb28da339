package io.thalweg.system.chaos;

import io.thalweg.client.ThalwegClient;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.history.Finding;
import io.thalweg.system.chaos.history.GroupHistory;
import io.thalweg.system.chaos.history.GroupRules;
import io.thalweg.system.chaos.history.LogHistory;
import io.thalweg.system.chaos.history.LogRules;
import io.thalweg.system.chaos.history.Sight;
import io.thalweg.system.chaos.load.ClientLibrary;
import io.thalweg.system.chaos.load.GroupLoad;
import io.thalweg.system.chaos.load.KafkaLibrary;
import io.thalweg.system.chaos.load.OwnLibrary;
import io.thalweg.system.chaos.load.QueueLoad;
import io.thalweg.system.chaos.load.Recorder;
import io.thalweg.system.chaos.load.Topic;
import io.thalweg.system.chaos.load.TopicLoad;
import io.thalweg.system.chaos.load.TransactionLoad;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** All that uses the cluster during a run. */
final class Applications implements AutoCloseable {
    private final Recorder recorder = new Recorder();
    private final List<ThalwegClient> clients;
    private final List<Runnable> writers;
    private final List<Runnable> readers;
    private final TopicLoad topics;
    private final GroupLoad group;
    private final ClientLibrary library;
    private @Nullable TransactionLoad transactions;
    private @Nullable QueueLoad queues;

    private Applications(BrokerSet brokers, Topic topic, Random random, @Nullable String kafkaGroupProtocol) {
        recorder.yieldTo(brokers::hasSlowStart);
        clients = IntStream.range(0, 2)
                .mapToObj(index -> connect(brokers, Duration.ofSeconds(5)))
                .toList();
        ThalwegClient one = clients.get(0);
        ThalwegClient other = clients.get(1);
        library = kafkaGroupProtocol == null
                ? new OwnLibrary(one, other, topic, recorder)
                : new KafkaLibrary(brokers.kafkaBootstrap(), kafkaGroupProtocol, topic, recorder);
        writers = List.of(
                library.writer(1, Duration.ofSeconds(60)),
                library.writer(2, Duration.ofSeconds(2)),
                library.writer(3, Duration.ofSeconds(10)));
        readers = List.of(library.reader(1), library.reader(2), library.endProbe());
        topics = TopicLoad.start(other, recorder);
        group = GroupLoad.start(one, library, random, recorder);
    }

    static Applications start(BrokerSet brokers, Topic topic, Random random) {
        return start(brokers, topic, random, null);
    }

    /** @param kafkaGroupProtocol if there is one, Kafka's clients write and read */
    static Applications start(BrokerSet brokers, Topic topic, Random random, @Nullable String kafkaGroupProtocol) {
        return new Applications(brokers, topic, random, kafkaGroupProtocol);
    }

    /** Adds transactional clients. Their topics must be dumped through the result before {@link #judge}. */
    TransactionLoad startTransactions(ThalwegClient observer, long seed) {
        transactions = new TransactionLoad(observer, library.transactions(), recorder, seed);
        return transactions;
    }

    /** Adds the workers of share groups, and their writer. */
    void startQueues(BrokerSet brokers, ThalwegClient observer, long seed) {
        queues = new QueueLoad(observer, brokers.bootstrap(), recorder, seed);
    }

    /** For the steps of a test itself. Those of applications may time out; these must not. */
    static ThalwegClient connect(BrokerSet brokers) {
        return connect(brokers, Duration.ofSeconds(30));
    }

    private static ThalwegClient connect(BrokerSet brokers, Duration requestTimeout) {
        return ThalwegClient.builder()
                .bootstrap(brokers.bootstrap())
                .connectTimeout(Duration.ofMinutes(2))
                .requestTimeout(requestTimeout)
                .connect();
    }

    /**
     * Returns when that many more writes have an outcome; fails with {@code IllegalStateException} if they take too
     * long.
     */
    void awaitWrites(int more, Duration limit) throws InterruptedException {
        recorder.awaitWrites(more, limit);
        if (transactions != null) {
            transactions.awaitCommits(limit);
        }
        if (queues != null) {
            queues.awaitAccepts(limit);
        }
    }

    /** For the time after the last recovery, when the full load would only delay the final checks. */
    void lowerLoad() {
        recorder.yieldTo(() -> true);
    }

    void setSlowdown(int factor) {
        recorder.setSlowdown(factor);
    }

    /** Whether one of them saw what no broker may do: the run has failed, whatever comes. */
    boolean areSpoiled() {
        return !recorder.surprises().isEmpty();
    }

    /** Ends what writes and what reads without a group; the groups read on. */
    void endWriting() {
        writers.forEach(Runnable::run);
        readers.forEach(Runnable::run);
        topics.end();
        if (queues != null) {
            queues.endWriting();
        }
    }

    /** Ends the rest and judges all. */
    List<Finding> judge(Map<String, List<Sight>> dumps, Duration limit, Consumer<String> report)
            throws InterruptedException {
        LogHistory log = recorder.history(dumps);
        GroupHistory members = group.end(dumps.values().iterator().next(), limit);
        List<Finding> findings = new ArrayList<>(LogRules.findings(log));
        findings.addAll(GroupRules.findings(members));
        findings.addAll(topics.findings());
        if (transactions != null) {
            findings.addAll(transactions.findings(report));
        }
        if (queues != null) {
            findings.addAll(queues.findings(limit, report));
        }
        findings.addAll(recorder.surprises());
        report.accept(log.writes().size() + " writes, " + log.sights().size() + " reads, "
                + log.ends().size() + " ends; group: " + members.deliveries().size() + " deliveries, "
                + members.commits().size() + " commits, " + members.grants().size() + " grants, "
                + members.sights().size() + " looks; told " + recorder.failures());
        return findings;
    }

    @Override
    public void close() {
        if (queues != null) {
            queues.close();
        }
        clients.forEach(ThalwegClient::close);
    }
}
