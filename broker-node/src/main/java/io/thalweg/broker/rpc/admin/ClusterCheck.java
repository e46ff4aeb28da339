package io.thalweg.broker.rpc.admin;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.Succession;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Partition;
import io.thalweg.proto.v1.BrokerCondition;
import io.thalweg.proto.v1.PartitionName;
import io.thalweg.proto.v1.ReportReplicasRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Looks for what keeps clients from reading or writing while the metadata finds nothing wrong: asks every broker that
 * counts as alive how it is, and the image for partitions that can take no writes. Each problem is a sentence that
 * names its remedy. Thread-safe, never blocks.
 */
final class ClusterCheck {

    private static final String PEER = "peer";
    private static final long MOST_WAIT_MILLIS = 2_500;
    private static final long MIB = 1L << 20;

    private final BrokerId self;
    private final LocalCondition own;
    private final ReplicaAsker asker;

    ClusterCheck(BrokerId self, LocalCondition own, ReplicaAsker asker) {
        this.self = self;
        this.own = own;
        this.asker = asker;
    }

    /**
     * What one broker said of itself; a condition that is not set comes from a broker that does not know the question.
     */
    private record Answer(Broker broker, @Nullable BrokerCondition condition, boolean silent) {}

    /** Never fails; a broker that does not answer in time is a problem of its own. */
    CompletableFuture<List<String>> problems(ClusterImage image) {
        CompletableFuture<List<Answer>> all = CompletableFuture.completedFuture(new ArrayList<>());
        for (Broker broker : image.brokers()) {
            if (broker.active()) {
                all = all.thenCombine(ask(broker), (answers, answer) -> {
                    answers.add(answer);
                    return answers;
                });
            }
        }
        return all.thenApply(answers -> {
            List<String> problems = new ArrayList<>();
            answers.forEach(answer -> ofBroker(answer, problems));
            ofImage(image, problems);
            return problems;
        });
    }

    private CompletableFuture<Answer> ask(Broker broker) {
        if (broker.id().equals(self)) {
            return own.look().thenApply(condition -> new Answer(broker, condition, false));
        }
        Endpoint peer = broker.listener(PEER);
        if (peer == null) {
            return CompletableFuture.completedFuture(new Answer(broker, null, false));
        }
        return asker.report(
                        peer,
                        ReportReplicasRequest.newBuilder().setCondition(true).build())
                .thenApply(report -> new Answer(broker, report.hasCondition() ? report.getCondition() : null, false))
                .completeOnTimeout(new Answer(broker, null, true), MOST_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(problem -> new Answer(broker, null, true));
    }

    private void ofBroker(Answer answer, List<String> problems) {
        BrokerId id = answer.broker().id();
        BrokerCondition condition = answer.condition();
        if (answer.silent()) {
            problems.add("broker " + id + " is registered as active, but broker " + self + " cannot reach it at "
                    + answer.broker().listener(PEER) + ": check listener.peer.advertised of broker " + id
                    + ", its entry in metadata.voters if it is a voter, and firewalls");
        }
        if (condition == null) {
            return;
        }
        if (condition.getDiskFull()) {
            problems.add("broker " + id + " rejects writes: its disk has " + condition.getFreeBytes() / MIB
                    + " MiB of free space left for data.dir; free or add disk space, or shorten retention");
        }
        if (condition.getStalledPartitions() > 0) {
            problems.add("broker " + id + " leads " + condition.getStalledPartitions()
                    + " partitions but does not serve them: "
                    + names(condition.getStalledList(), condition.getStalledPartitions())
                    + "; its followers or the metadata leader cannot reach it or cannot keep up: check its log,"
                    + " or restart it");
        }
    }

    private static void ofImage(ClusterImage image, List<String> problems) {
        Names refusing = named(
                image,
                partition -> partition.leader() != null
                        && image.inSync(partition).size() < image.minInsyncReplicas(partition));
        if (refusing.count > 0) {
            problems.add(refusing.count
                    + " partitions reject writes, because they have fewer in-sync replicas than min.insync.replicas: "
                    + names(refusing.first, refusing.count) + "; restart their brokers, or lower the setting");
        }
        for (Broker broker : image.brokers()) {
            Names left = broker.active() && broker.draining()
                    ? named(image, partition -> partition.ledBy(broker.id()) && Succession.of(image, partition) == null)
                    : new Names();
            if (left.count > 0) {
                problems.add("the drain of broker " + broker.id() + " cannot complete: " + left.count
                        + " partitions have no other in-sync replica that could lead: " + names(left.first, left.count)
                        + "; restart their other brokers, or reassign the partitions");
            }
        }
    }

    private static final class Names {
        private int count;
        private final List<PartitionName> first = new ArrayList<>();
    }

    private static Names named(ClusterImage image, Predicate<Partition> wanted) {
        Names names = new Names();
        for (Partition partition : image.partitions()) {
            if (wanted.test(partition) && names.count++ < ClusterDescriber.MOST_NAMES) {
                names.first.add(ClusterDescriber.name(image, partition));
            }
        }
        return names;
    }

    private static String names(List<PartitionName> first, int all) {
        String names = first.stream()
                .map(name -> name.getTopic() + "-" + name.getPartition())
                .collect(Collectors.joining(", "));
        return first.size() < all ? names + ", ..." : names;
    }
}
