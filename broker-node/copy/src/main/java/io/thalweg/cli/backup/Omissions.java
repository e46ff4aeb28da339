package io.thalweg.cli.backup;

import io.thalweg.cli.copy.TopicShape;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Warnings about topics that older backups contain and a newer one does not. Such a topic is easily lost: a restore
 * uses the newest backup, and pruning removes the others.
 */
public final class Omissions {

    private static final int MAX_NAMES = 10;

    /** Limits the number of manifests that a restore reads before it starts. */
    private static final int MAX_OLDER_BACKUPS = 30;

    private Omissions() {}

    /** For a new backup of these topics, whether the others were excluded, deleted or hidden from the user. */
    static Optional<String> ofBackup(Manifest previous, Collection<String> topics) {
        NavigableSet<String> missing = new TreeSet<>(previous.topicNames());
        topics.forEach(missing::remove);
        return missing.isEmpty()
                ? Optional.empty()
                : Optional.of("this backup leaves out " + missing.size() + " of the previous backup's topics, such as "
                        + names(missing) + "; pruning will remove their records from the store");
    }

    /** For topics that were created again since an earlier backup, as in a cluster that has come back empty. */
    static Optional<String> ofReplaced(Manifest earlier, Collection<TopicShape> topics) {
        Map<String, UUID> ids = TopicShape.ids(topics);
        NavigableSet<String> replaced = earlier.topics().stream()
                .map(Manifest.Topic::shape)
                .filter(topic -> !ids.getOrDefault(topic.name(), topic.id()).equals(topic.id()))
                .map(TopicShape::name)
                .collect(Collectors.toCollection(TreeSet::new));
        return replaced.isEmpty()
                ? Optional.empty()
                : Optional.of(replaced.size() + " topics were created again after backup " + earlier.id()
                        + ", such as " + names(replaced) + "; later backups lack their earlier records, which --id "
                        + earlier.id() + " restores until it is pruned");
    }

    /** For a restore of the newest backup: the selected topics that only older backups contain. */
    public static Optional<String> ofRestore(Backups backups, Manifest newest, Predicate<String> selected) {
        List<String> older = backups.ids().stream()
                .filter(id -> id.compareTo(newest.id()) < 0)
                .toList();
        NavigableSet<String> missing =
                topicsOf(backups, older.subList(Math.max(0, older.size() - MAX_OLDER_BACKUPS), older.size()));
        newest.topicNames().forEach(missing::remove);
        missing.removeIf(selected.negate());
        List<TopicShape> topics = newest.only(selected).topics().stream()
                .map(Manifest.Topic::shape)
                .toList();
        Optional<String> replaced = IntStream.rangeClosed(1, Math.min(older.size(), MAX_OLDER_BACKUPS))
                .mapToObj(back -> older.get(older.size() - back))
                .flatMap(id -> backups.readable(id).flatMap(each -> ofReplaced(each, topics)).stream())
                .findFirst();
        return missing.isEmpty()
                ? replaced
                : Optional.of("the newest backup lacks " + missing.size() + " of the older backups' topics, such as "
                        + names(missing)
                        + "; find them with `thalweg backup list -o json`, and restore them with --id"
                        + replaced.map("; "::concat).orElse(""));
    }

    /** For a pruning that has not been applied yet: the topics whose last backup it removes. */
    public static Optional<String> ofPruning(Backups backups, Pruning pruning) {
        NavigableSet<String> lost = topicsOf(backups, pruning.removed());
        for (int index = pruning.kept().size() - 1; index >= 0 && !lost.isEmpty(); index--) {
            backups.manifest(pruning.kept().get(index)).topicNames().forEach(lost::remove);
        }
        return lost.isEmpty()
                ? Optional.empty()
                : Optional.of("no remaining backup contains " + lost.size() + " of the pruned backups' topics, such as "
                        + names(lost));
    }

    /** What every restore lacks: the changes after its point in time. */
    public static String ofLaterChanges(Instant time, Collection<String> topics) {
        return "restored the state of " + time
                + "; records, offsets and other changes acknowledged after that time may be missing"
                + (topics.isEmpty() ? "" : " from " + names(new TreeSet<>(topics)))
                + (topics.size() > MAX_NAMES ? " and " + (topics.size() - MAX_NAMES) + " more topics" : "");
    }

    private static NavigableSet<String> topicsOf(Backups backups, List<String> ids) {
        NavigableSet<String> topics = new TreeSet<>();
        ids.forEach(id -> backups.readable(id).ifPresent(manifest -> topics.addAll(manifest.topicNames())));
        return topics;
    }

    private static String names(NavigableSet<String> topics) {
        return topics.stream().limit(MAX_NAMES).collect(Collectors.joining(", "));
    }
}
