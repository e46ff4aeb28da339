package io.thalweg.client.testing;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** A group in memory. Partitions go to the members in turn, each only after its owner has let it go. Thread-safe. */
final class FakeGroup {
    private final Map<String, List<FakeLog>> topics;
    private final Map<FakeConsumer<?, ?>, Predicate<String>> members = new LinkedHashMap<>();
    private final Map<TopicPartition, FakeConsumer<?, ?>> owners = new HashMap<>();
    private final Map<TopicPartition, CommittedOffset> committed = new HashMap<>();

    FakeGroup(Map<String, List<FakeLog>> topics) {
        this.topics = topics;
    }

    synchronized void join(FakeConsumer<?, ?> member, Predicate<String> subscription) {
        members.put(member, subscription);
    }

    synchronized boolean has(FakeConsumer<?, ?> member) {
        return members.containsKey(member);
    }

    synchronized void leave(FakeConsumer<?, ?> member) {
        members.remove(member);
        owners.values().removeIf(member::equals);
    }

    /** Removes the members that have exceeded their poll limits on the manual clock. */
    synchronized void removeStopped() {
        List.copyOf(members.keySet()).stream()
                .filter(FakeConsumer::hasStoppedPolling)
                .forEach(this::leave);
    }

    /** As on a broker, the group reads a topic from its start if it is created while a member subscribes to it. */
    synchronized void topicCreated(String topic, List<FakeLog> logs) {
        if (members.values().stream().anyMatch(subscription -> subscription.test(topic))) {
            logs.forEach(log -> committed.putIfAbsent(log.partition(), CommittedOffset.of(0)));
        }
    }

    /** What the member is to own. Equal partition numbers of several topics meet at one member. */
    synchronized Set<TopicPartition> share(FakeConsumer<?, ?> member) {
        Set<TopicPartition> share = new TreeSet<>();
        topics.forEach((topic, logs) -> {
            List<FakeConsumer<?, ?>> readers = new ArrayList<>();
            members.forEach((candidate, subscription) -> {
                if (subscription.test(topic)) {
                    readers.add(candidate);
                }
            });
            for (int i = readers.indexOf(member); i >= 0 && i < logs.size(); i += readers.size()) {
                share.add(logs.get(i).partition());
            }
        });
        return share;
    }

    synchronized void release(FakeConsumer<?, ?> member, Set<TopicPartition> partitions) {
        partitions.forEach(partition -> owners.remove(partition, member));
    }

    /** Gives the member those of its share that nobody owns, and returns them. */
    synchronized Set<TopicPartition> claim(FakeConsumer<?, ?> member) {
        Set<TopicPartition> free = share(member);
        free.removeAll(owners.keySet());
        free.forEach(partition -> owners.put(partition, member));
        return free;
    }

    synchronized void commit(FakeConsumer<?, ?> member, Map<TopicPartition, CommittedOffset> offsets) {
        requireOwner(member, offsets);
        store(offsets);
    }

    synchronized void store(Map<TopicPartition, CommittedOffset> offsets) {
        committed.putAll(offsets);
    }

    synchronized void requireOwner(FakeConsumer<?, ?> member, Map<TopicPartition, CommittedOffset> offsets) {
        removeStopped();
        if (!has(member)) {
            throw ThalwegException.of(ErrorReason.UNKNOWN_MEMBER, "the consumer is not a member of its group");
        }
        for (TopicPartition partition : offsets.keySet()) {
            if (!member.equals(owners.get(partition))) {
                throw ThalwegException.of(ErrorReason.FENCED_MEMBER, "the member does not own " + partition);
            }
        }
    }

    /** The commit of a consumer that has not subscribed. */
    synchronized void commitFromOutside(Map<TopicPartition, CommittedOffset> offsets) {
        removeStopped();
        if (!members.isEmpty()) {
            throw ThalwegException.of(ErrorReason.GROUP_NOT_EMPTY, "only members can commit for a non-empty group");
        }
        committed.putAll(offsets);
    }

    synchronized Map<TopicPartition, CommittedOffset> committed() {
        return Map.copyOf(committed);
    }
}
