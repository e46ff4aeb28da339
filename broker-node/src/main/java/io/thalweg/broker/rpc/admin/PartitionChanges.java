package io.thalweg.broker.rpc.admin;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What happened to the leaders and in-sync sets of partitions, as lines for a log: one for each partition, or one for
 * all where it happened to many at a time. Each change is told by the broker that leads afterwards, and the loss of
 * every leader by one that lives. Keeps a few lines of each kind, however many partitions there are. Not thread-safe.
 */
final class PartitionChanges {

    /** More changes of a kind than this become one line. */
    static final int MOST_LINES = 10;

    private final BrokerId self;
    private final Map<Kind, Told> told = new EnumMap<>(Kind.class);

    private enum Kind {
        LEADS("changed their leader to this broker"),
        LEADS_AGAIN("had no leader, and are led by this broker"),
        LEADERLESS("have no leader: no replica with all committed records is available"),
        IN_SYNC("that this broker leads changed their in-sync replicas");

        private final String many;

        Kind(String many) {
            this.many = many;
        }
    }

    private static final class Told {
        private int count;
        private final List<String> lines = new ArrayList<>();
        private final List<String> names = new ArrayList<>();
    }

    PartitionChanges(BrokerId self) {
        this.self = self;
    }

    /** Takes in what became of a partition between two images. */
    void add(ClusterImage before, ClusterImage after, PartitionUid uid) {
        Partition old = before.partition(uid);
        Partition now = after.partition(uid);
        if (old == null || now == null) {
            return;
        }
        BrokerId leader = now.leader();
        if (!Objects.equals(old.leader(), leader)) {
            if (self.equals(leader) && old.leader() == null) {
                add(
                        Kind.LEADS_AGAIN,
                        after,
                        now,
                        () -> "had no leader, and is led by this broker; " + inSync(after, now));
            } else if (self.equals(leader)) {
                add(
                        Kind.LEADS,
                        after,
                        now,
                        () -> "led by this broker instead of broker " + old.leader() + "; " + inSync(after, now));
            } else if (leader == null && self.equals(witness(after, now))) {
                add(
                        Kind.LEADERLESS,
                        after,
                        now,
                        () -> "has no leader: no replica with all committed records is available");
            }
        } else if (self.equals(leader) && !before.inSync(old).equals(after.inSync(now))) {
            add(Kind.IN_SYNC, after, now, () -> inSync(after, now) + ", previously " + names(before.inSync(old)));
        }
    }

    private static String inSync(ClusterImage image, Partition partition) {
        return "in sync " + names(image.inSync(partition)) + " of " + names(partition.replicas());
    }

    /** The first active broker, one with a replica if there is one: one line is enough. */
    private static @Nullable BrokerId witness(ClusterImage image, Partition partition) {
        return Stream.concat(
                        partition.replicas().stream(),
                        image.brokers().stream().map(Broker::id).sorted())
                .filter(id -> {
                    var broker = image.broker(id);
                    return broker != null && broker.active();
                })
                .findFirst()
                .orElse(null);
    }

    private void add(Kind kind, ClusterImage image, Partition partition, Supplier<String> what) {
        Told all = told.computeIfAbsent(kind, unused -> new Told());
        all.count++;
        if (all.lines.size() < MOST_LINES) {
            String name = image.nameOf(partition.id());
            all.names.add(name);
            all.lines.add("Partition " + name + ": " + what.get());
        }
    }

    boolean isEmpty() {
        return told.isEmpty();
    }

    /** The lines; what was told is forgotten. */
    List<String> take() {
        List<String> lines = new ArrayList<>();
        told.forEach((kind, all) -> {
            if (all.count <= MOST_LINES) {
                lines.addAll(all.lines);
            } else {
                lines.add(all.count + " partitions " + kind.many + ": " + String.join(", ", all.names) + ", ...");
            }
        });
        told.clear();
        return lines;
    }

    private static String names(List<BrokerId> brokers) {
        return brokers.isEmpty()
                ? "none"
                : brokers.stream().map(BrokerId::toString).collect(Collectors.joining(", "));
    }
}
