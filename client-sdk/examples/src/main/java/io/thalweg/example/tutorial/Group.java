package io.thalweg.example.tutorial;

import io.thalweg.client.api.consumer.ConsumerBuilder;
import io.thalweg.client.api.consumer.ConsumerRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/** The members of one consumer group, and the records that they have received. A redelivered record counts once. */
final class Group implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final String name;
    private final List<String> topics;
    private final List<Member> members = new ArrayList<>();
    private final Map<RecordId, ConsumerRecord<?, ?>> received = new ConcurrentHashMap<>();

    Group(String name, String... topics) {
        this.name = name;
        this.topics = List.of(topics);
    }

    /** Adds a member, and waits until the group has assigned partitions to it. */
    void join(ConsumerBuilder<?, ?> builder) throws InterruptedException {
        Member member = new Member(builder.group(name).build(), topics, received);
        members.add(member);
        await("assign partitions to its new member", () -> member.partitions() > 0);
    }

    /** Waits until each member has the same share of the partitions, and prints the shares. */
    void awaitBalanced(int partitions) throws InterruptedException {
        int share = partitions / members.size();
        await("balance its partitions", () -> members.stream().allMatch(member -> member.partitions() == share));
        System.out.println("group " + name + ", partitions per member: "
                + members.stream().map(Member::partitions).toList());
    }

    /** Waits until the group has received exactly the acknowledged records of its topics, and prints their number. */
    void awaitAll(Set<RecordId> acknowledged) throws InterruptedException {
        Set<RecordId> expected =
                acknowledged.stream().filter(id -> topics.contains(id.topic())).collect(Collectors.toSet());
        await(
                "receive exactly the acknowledged records",
                () -> received.keySet().equals(expected));
        System.out.println("group " + name + " has read all " + received.size() + " records of " + topics);
    }

    /** Returns the value of a received record, as the group's deserializer produced it. */
    Object valueOf(RecordId id) {
        return Objects.requireNonNull(Objects.requireNonNull(received.get(id)).value());
    }

    private void await(String goal, BooleanSupplier reached) throws InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!reached.getAsBoolean()) {
            members.forEach(Member::checkAlive);
            if (System.nanoTime() - deadline > 0) {
                throw new IllegalStateException(
                        "group " + name + " did not " + goal + " within " + TIMEOUT.toSeconds() + " s");
            }
            Thread.sleep(20);
        }
    }

    @Override
    public void close() {
        members.forEach(Member::close);
    }
}
