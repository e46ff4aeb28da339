package io.thalweg.broker.rpc.cluster;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.proto.v1.MetadataRequest;
import io.thalweg.proto.v1.MetadataUpdate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What one client watches, and what it was last told of it. Topics are watched by name, so one that is deleted and
 * created again is told as deleted and then as new. A topic that the caller may not describe is forbidden if it
 * was asked for by name, whether it exists or not, and else left out. Not thread-safe: its
 * stream uses it from one thread at a time.
 */
final class WatchedTopics {

    private static final int MOST_NAMES = 10_000;
    private static final int MOST_CHARACTERS = 1 << 20;

    private final Set<String> names = new TreeSet<>();
    private final Map<String, TopicId> told = new HashMap<>();
    private final Set<String> unchecked = new HashSet<>();
    private final Set<String> forbidden = new TreeSet<>();
    private final Caller caller;
    private long accessIndex;
    private boolean all;
    private boolean internalToo;
    private int characters;

    WatchedTopics(Caller caller) {
        this.caller = caller;
        this.accessIndex = caller.accessIndex();
    }

    /**
     * Adds what a request asks for.
     *
     * @throws RejectedException when that is more than one client may name; whoever wants more asks for all topics
     */
    void add(MetadataRequest request) throws RejectedException {
        for (String name : request.getTopicsList()) {
            if (names.add(name)) {
                characters += name.length();
                unchecked.add(name);
            }
            if (names.size() > MOST_NAMES || characters > MOST_CHARACTERS) {
                throw new RejectedException(
                        Failure.invalid("The request exceeds the limit of " + MOST_NAMES + " topics or of "
                                + MOST_CHARACTERS + " characters in topic names; request all topics instead."));
            }
        }
        all |= request.getAllTopics();
        internalToo |= request.getIncludeInternal();
    }

    /** Whether the ACLs have changed since the last update. */
    boolean hasNewAcls() {
        return caller.accessIndex() != accessIndex;
    }

    /** Fills in every watched topic. */
    void tellAll(ClusterImage image, ImageAnswers answers, MetadataUpdate.Builder update) {
        tell(image, answers, update, topic -> true);
    }

    /**
     * Fills in the watched topics among {@code touched}, the new ones and the deleted ones; returns whether there are
     * any.
     */
    boolean tellTouched(ClusterImage image, ImageAnswers answers, Set<TopicId> touched, MetadataUpdate.Builder update) {
        return tell(image, answers, update, topic -> touched.contains(topic.id()));
    }

    private boolean tell(
            ClusterImage image, ImageAnswers answers, MetadataUpdate.Builder update, Predicate<Topic> touched) {
        long index = caller.accessIndex();
        boolean newRules = index != accessIndex;
        accessIndex = index;
        Predicate<String> visible = caller.visible(ResourceType.TOPIC);
        boolean any = tellForbidden(newRules, visible, update);
        any |= tellDeleted(image, update);
        // Hidden topics stay untold, and are not checked again with every image.
        boolean untoldToo = newRules || !caller.isRestricted();
        for (Topic topic : watched(image)) {
            boolean wanted = touched.test(topic) || (untoldToo && !topic.id().equals(told.get(topic.name())));
            if (wanted && !forbidden.contains(topic.name()) && visible.test(topic.name())) {
                told.put(topic.name(), topic.id());
                update.addTopics(answers.topic(image, topic));
                any = true;
            }
        }
        for (String name : names) {
            if (image.topic(name) == null && !forbidden.contains(name)) {
                update.addUnknownTopics(name);
            }
        }
        return any;
    }

    /** Fills in the forbidden names, and once those that were told unasked and are hidden now; true for news. */
    private boolean tellForbidden(boolean newRules, Predicate<String> visible, MetadataUpdate.Builder update) {
        boolean news = false;
        for (String name : newRules ? names : unchecked) {
            news |= caller.admits(Right.topic(Operation.DESCRIBE, name)) ? forbidden.remove(name) : forbidden.add(name);
        }
        unchecked.clear();
        List<String> withdrawn = newRules
                ? told.keySet().stream()
                        .filter(name -> !forbidden.contains(name) && !visible.test(name))
                        .toList()
                : List.of();
        forbidden.forEach(told::remove);
        withdrawn.forEach(told::remove);
        update.addAllForbiddenTopics(forbidden).addAllForbiddenTopics(withdrawn);
        return news || !withdrawn.isEmpty();
    }

    private boolean tellDeleted(ClusterImage image, MetadataUpdate.Builder update) {
        List<String> deleted = new ArrayList<>();
        told.forEach((name, id) -> {
            if (image.topic(id) == null) {
                deleted.add(name);
            }
        });
        deleted.forEach(told::remove);
        update.addAllDeletedTopics(deleted);
        return !deleted.isEmpty();
    }

    private List<Topic> watched(ClusterImage image) {
        List<Topic> watched = new ArrayList<>();
        if (all) {
            image.topics().stream()
                    .filter(topic -> internalToo || !topic.hidden())
                    .forEach(watched::add);
        }
        for (String name : names) {
            @Nullable Topic topic = image.topic(name);
            if (topic != null && (!all || topic.hidden() && !internalToo)) {
                watched.add(topic);
            }
        }
        return watched;
    }
}
