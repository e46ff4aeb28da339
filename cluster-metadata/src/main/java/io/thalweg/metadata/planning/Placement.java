package io.thalweg.metadata.planning;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Drain;
import io.thalweg.metadata.model.Partition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * Chooses brokers for new partitions. Healthy brokers are used first; others only make up the replication factor.
 * Preferred leaders are spread evenly over the brokers in use, including those that are down, so that leadership is
 * balanced when they return. Followers go to racks that the partition has not used yet; within that, to the least
 * loaded. Pure and repeatable: the seed decides between equals. For one topic and one thread.
 */
public final class Placement {

    private static final Comparator<Candidate> FEWEST_LEADERS = Comparator.comparingInt(
                    (Candidate candidate) -> candidate.newLeaders)
            .thenComparingInt(candidate -> candidate.oldLeaders)
            .thenComparingInt(Candidate::replicas)
            .thenComparingInt(candidate -> candidate.rank);

    /** The conditions of a broker, in order of preference. */
    private enum Tier {
        HEALTHY,
        DEGRADED,
        DRAINING,
        DOWN;

        static Tier of(Broker broker) {
            if (!broker.active()) {
                return DOWN;
            } else if (broker.draining()) {
                return DRAINING;
            }
            return broker.degraded() ? DEGRADED : HEALTHY;
        }
    }

    private final ClusterImage image;

    /** Sorted by tier. */
    private final List<Broker> usable = new ArrayList<>();

    public Placement(ClusterImage image, long seed) {
        this.image = image;
        for (Broker broker : image.brokers()) {
            if (broker.drain() != Drain.DECOMMISSION) {
                usable.add(broker);
            }
        }
        Collections.shuffle(usable, new Random(seed));
        usable.sort(Comparator.comparing(Tier::of));
    }

    /** Whether a new replica on this broker can join the holder set, which a reassignment needs to complete. */
    static boolean isHealthy(Broker broker) {
        return Tier.of(broker) == Tier.HEALTHY;
    }

    private static boolean mayLead(Broker broker) {
        return broker.active() && !broker.draining();
    }

    /** Brokers that can take replicas; 0 if none of them can lead a new partition. */
    public int brokers() {
        return usable.stream().anyMatch(Placement::mayLead) ? usable.size() : 0;
    }

    /** Describes {@link #brokers} for an error message. */
    String shortage() {
        return "only " + brokers() + " brokers are "
                + (brokers() > 0 ? "registered and not being decommissioned" : "active and not draining");
    }

    /** Different racks of the brokers that are used for this replication factor; no rack counts as one. */
    public int racks(int replicas) {
        return (int) pool(replicas).stream().map(Broker::rack).distinct().count();
    }

    /** Returns the brokers of as few tiers as the replication factor needs. */
    private List<Broker> pool(int replicas) {
        Tier last = Tier.of(usable.get(replicas - 1));
        return usable.stream()
                .filter(broker -> Tier.of(broker).compareTo(last) <= 0)
                .toList();
    }

    private List<Candidate> candidates(int replicas) {
        List<Broker> pool = pool(replicas);
        Tier last = Tier.of(pool.get(pool.size() - 1));
        List<Candidate> candidates = new ArrayList<>(pool.size());
        for (Broker broker : pool) {
            Collection<Partition> hosted = image.partitionsOf(broker.id());
            // A broker that is down leads nothing now, and would otherwise become the preferred leader of every topic.
            int leaders = last == Tier.HEALTHY
                    ? image.partitionsLedBy(broker.id()).size()
                    : (int) hosted.stream()
                            .filter(partition -> partition.replicas().get(0).equals(broker.id()))
                            .count();
            candidates.add(new Candidate(broker, candidates.size(), leaders, hosted.size(), Tier.of(broker) != last));
        }
        return candidates;
    }

    /**
     * Replicas of new partitions, the preferred leader first. Throws {@code IllegalArgumentException} unless
     * {@code 1 <= replicas <= brokers()}.
     */
    public List<List<BrokerId>> place(int partitions, int replicas) {
        if (replicas < 1 || replicas > brokers()) {
            throw new IllegalArgumentException(replicas + " replicas on " + brokers() + " brokers");
        }
        List<Candidate> candidates = candidates(replicas);
        List<List<BrokerId>> result = new ArrayList<>(partitions);
        for (int at = 0; at < partitions; at++) {
            result.add(placeOne(candidates, replicas));
        }
        return result;
    }

    private static List<BrokerId> placeOne(List<Candidate> candidates, int replicas) {
        Candidate leader = Collections.min(candidates, FEWEST_LEADERS);
        leader.newLeaders++;
        List<Candidate> chosen = new ArrayList<>(replicas);
        Set<String> racks = new HashSet<>();
        choose(leader, chosen, racks);
        while (chosen.size() < replicas) {
            Candidate follower = bestFollower(leader, free(candidates, chosen, replicas), racks);
            if (chosen.size() == 1) {
                leader.heirs.merge(follower.id, 1, Integer::sum);
            }
            choose(follower, chosen, racks);
        }
        return chosen.stream().map(candidate -> candidate.id).toList();
    }

    private static void choose(Candidate candidate, List<Candidate> chosen, Set<String> racks) {
        candidate.newReplicas++;
        chosen.add(candidate);
        racks.add(candidate.rack);
    }

    /** Returns the candidates for the next replica, keeping enough places for the required ones. */
    private static List<Candidate> free(List<Candidate> candidates, List<Candidate> chosen, int replicas) {
        List<Candidate> free = new ArrayList<>(candidates);
        free.removeAll(chosen);
        List<Candidate> required =
                free.stream().filter(candidate -> candidate.required).toList();
        return chosen.size() + required.size() == replicas ? required : free;
    }

    /** Rotates who comes second, so that the leaders of a broker that dies go to all others and not to one. */
    private static Candidate bestFollower(Candidate leader, List<Candidate> free, Set<String> racks) {
        return Collections.min(
                free,
                Comparator.comparing((Candidate candidate) -> racks.contains(candidate.rack))
                        .thenComparingInt(candidate -> candidate.newReplicas)
                        .thenComparingInt(candidate -> leader.heirs.getOrDefault(candidate.id, 0))
                        .thenComparingInt(Candidate::replicas)
                        .thenComparingInt(candidate -> candidate.rank));
    }

    /** A broker with its load so far. */
    private static final class Candidate {

        private final BrokerId id;
        private final String rack;
        private final int rank;
        private final int oldLeaders;
        private final int oldReplicas;

        /** Gets a replica of every partition, because brokers of a worse tier are needed as well. */
        private final boolean required;

        private final Map<BrokerId, Integer> heirs = new HashMap<>();
        private int newLeaders;
        private int newReplicas;

        Candidate(Broker broker, int rank, int oldLeaders, int oldReplicas, boolean required) {
            this.id = broker.id();
            this.rack = broker.rack();
            this.rank = rank;
            this.oldLeaders = oldLeaders;
            this.oldReplicas = oldReplicas;
            this.required = required;
        }

        int replicas() {
            return oldReplicas + newReplicas;
        }
    }
}
