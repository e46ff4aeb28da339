package io.thalweg.cli.mirror.staging;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.Cut;
import io.thalweg.cli.copy.RetryNotes;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.copy.ClusterCut;
import io.thalweg.client.api.copy.LogName;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides which unavailable topics a continuous mirror leaves out of its cuts. A cut first waits, because most outages
 * are elections, and because a cluster that is failing as a whole should end with one cut of all topics. For one
 * thread at a time.
 */
public final class OfflineTopics {
    public static final long GRACE_MILLIS = 10_000;

    private final Consumer<String> notes;
    private final Map<String, Long> sinceMillis = new HashMap<>();
    private Set<String> omitted = Set.of();

    public OfflineTopics(Consumer<String> notes) {
        this.notes = notes;
    }

    /** The topics that the last accepted cut has left out. */
    public Set<String> omitted() {
        return omitted;
    }

    /** Returns whether a cut may leave out these topics, which are all that are unavailable now. */
    public boolean omit(Set<String> offline, long nowMillis) {
        sinceMillis.keySet().retainAll(offline);
        offline.forEach(topic -> sinceMillis.putIfAbsent(topic, nowMillis));
        if (sinceMillis.values().stream().anyMatch(since -> Math.abs(nowMillis - since) < GRACE_MILLIS)) {
            return false;
        }
        offline.stream()
                .filter(topic -> !omitted.contains(topic))
                .forEach(topic -> notes.accept("topic " + topic + " has an unavailable partition in the source; it"
                        + " stays at its last cut until the partition is back, and the other topics continue"));
        omitted.stream()
                .filter(topic -> !offline.contains(topic))
                .forEach(topic -> notes.accept("topic " + topic + " is no longer unavailable"));
        omitted = Set.copyOf(offline);
        return true;
    }

    /**
     * Removes the topics from a partial cut that lack one of these logs. Fails with a transient error if the cut must
     * wait for them.
     *
     * @param transactional whether the mirror has seen transactions in a topic. The cut waits for such a topic, and for
     *     any that the source does not know to be without them, because the other topics would get parts of them
     */
    public Cut narrow(Cut cut, Collection<LogName> logs, Predicate<String> transactional) {
        ClusterCut decided = requireNonNull(cut.transactions());
        Set<String> offline = logs.stream()
                .filter(log -> !decided.logs().containsKey(log)
                        && log.topicId()
                                .equals(decided.topics().get(log.partition().topic())))
                .map(log -> log.partition().topic())
                .collect(Collectors.toCollection(TreeSet::new));
        Predicate<String> plain =
                topic -> decided.plainTopics().contains(decided.topics().get(topic));
        offline.stream().filter(transactional.or(plain.negate())).findFirst().ifPresent(topic -> {
            throw RetryNotes.Side.SOURCE.failure(
                    ErrorReason.TIMED_OUT,
                    "topic " + topic + " has an unavailable partition, and the next cut waits for it to keep its"
                            + " possible transactions whole; to continue without it, skip it with --exclude");
        });
        if (!omit(offline, cut.requestedMillis())) {
            throw RetryNotes.Side.SOURCE.failure(
                    ErrorReason.TIMED_OUT, "these topics have an unavailable partition: " + String.join(", ", offline));
        }
        Map<LogName, ClusterCut.Log> available = new HashMap<>(decided.logs());
        available.keySet().removeIf(log -> offline.contains(log.partition().topic()));
        return cut.with(
                cut.positions().only(topic -> !offline.contains(topic)),
                new ClusterCut(
                        decided.timeMillis(),
                        decided.topics(),
                        available,
                        decided.firstExcluded(),
                        decided.positions(),
                        decided.plainTopics()));
    }
}
