package io.thalweg.cli.backup;

import io.thalweg.cli.copy.TopicShape;
import io.thalweg.cli.terminal.Amount;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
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
 * Warnings about topics that older backups contain and a newer one does not. Such a topic is easily missed, because a
 * restore uses the newest backup.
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
                        + names(missing) + "; pruning keeps their last copy for " + Pruning.LAST_COPY_TIME.toDays()
                        + " days");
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
                : Optional.of((replaced.size() == 1 ? "1 topic was" : replaced.size() + " topics were")
                        + " created again after backup " + earlier.id()
                        + ", such as " + names(replaced) + "; later backups lack their earlier records, which --id "
                        + earlier.id() + " restores");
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

    /** For a pruning: the topics whose last copy it keeps, and those whose last copy it removes. */
    public static List<String> ofPruning(Pruning pruning) {
        List<String> notes = new ArrayList<>();
        for (Pruning.LastCopy copy : pruning.lastCopies()) {
            Manifest manifest = copy.manifest();
            notes.add("backup " + manifest.id() + " keeps the last copy of "
                    + Amount.of(manifest.topics().size(), "topic")
                    + " until " + copy.until().truncatedTo(ChronoUnit.SECONDS) + ", such as "
                    + names(new TreeSet<>(manifest.topicNames()))
                    + "; restore them with --id and --topic, or remove them with --forget-topic");
        }
        if (!pruning.forgotten().isEmpty()) {
            notes.add("this removes the last copy of "
                    + Amount.of(pruning.forgotten().size(), "topic") + ", such as "
                    + names(new TreeSet<>(pruning.forgotten())));
        }
        return notes;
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
