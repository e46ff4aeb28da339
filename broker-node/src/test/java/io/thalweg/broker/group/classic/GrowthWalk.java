package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.Coordinator.GROUP;
import static io.thalweg.broker.group.classic.Coordinator.ORDERS;
import static java.util.Objects.requireNonNull;

import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.FenceQuestion;
import io.thalweg.broker.group.ReadingHabits;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Split;
import io.thalweg.metadata.model.TopicGrowth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A topic grows from 1 to 2 to 6 partitions under a lagging group, while members come and go, the coordinator fails
 * over, and its catalog trails the clients' metadata.
 */
final class GrowthWalk {
    private static final int KEYS = 12;
    private static final int STEPS = 120;
    private static final Entry MARKER = new Entry(-1, 0);

    private record Entry(int key, int sequence) {}

    private final Random random;
    private final boolean ordered;
    private final Coordinator coordinator = new Coordinator();
    private final AnyMembers members;
    private final List<List<Entry>> logs =
            Stream.<List<Entry>>generate(ArrayList::new).limit(6).toList();
    private final List<Split> splits = new ArrayList<>();
    private final int[] written = new int[KEYS];
    private final int[] handled = new int[KEYS];
    private final int[] handledIn = new int[KEYS];
    private final Map<Integer, Integer> positions = new HashMap<>();
    private Map<Integer, String> owners = Map.of();
    private int count = 1;
    private int reordered;

    GrowthWalk(long seed, AnyMembers.Protocol protocol, boolean ordered) {
        this.random = new Random(seed);
        this.ordered = ordered;
        this.members = new AnyMembers(coordinator, protocol);
        members.habits = new ReadingHabits(false, true);
    }

    /** Returns how many records were handled out of order. */
    int run() {
        coordinator.failOver(shape());
        members.join();
        settle();
        for (int step = 0; step < STEPS; step++) {
            disturb();
            settle();
            read(random.nextInt(count), random.nextBoolean());
        }
        for (int round = 0; round < 40; round++) {
            setFence();
            coordinator.keep(coordinator.shard().shard().onCatalog(List.of(shape())));
            coordinator.tickHolds(this::isDrained);
            settle();
            for (int turn = 0; turn < 10 * count; turn++) {
                read(turn % count, true);
            }
        }
        return reordered;
    }

    int unhandled() {
        return IntStream.range(0, KEYS).map(key -> written[key] - handled[key]).sum();
    }

    private void disturb() {
        switch (random.nextInt(12)) {
            case 0 -> grow();
            case 1 -> setFence();
            case 2 -> coordinator.keep(coordinator.shard().shard().onCatalog(List.of(shape())));
            case 3 -> coordinator.failOver(shape());
            case 4 -> {
                if (members.size() == 1 || (members.size() < 4 && random.nextBoolean())) {
                    members.join();
                } else {
                    members.leave();
                }
            }
            case 5, 6, 7 -> coordinator.tickHolds(this::isDrained);
            default -> IntStream.range(0, 4).forEach(_ -> write(random.nextInt(KEYS)));
        }
    }

    private void grow() {
        if (count < 6 && splits.stream().allMatch(Split::isFenced)) {
            splits.add(Split.begun(count, count == 1 ? 2 : 6, false));
            count = splits.getLast().count();
        }
    }

    private void setFence() {
        List<Long> fences =
                new ArrayList<>(splits.isEmpty() ? List.of() : splits.getLast().fences());
        int parent = fences.indexOf(Split.UNSET);
        if (parent >= 0) {
            fences.set(parent, (long) logs.get(parent).size());
            splits.add(splits.removeLast().withFences(fences));
        }
    }

    private void write(int key) {
        boolean moved = splits.isEmpty() || splits.getLast().fenceOf(key) != Split.UNSET;
        List<Entry> log = logs.get(key % (moved ? count : splits.getLast().formerCount()));
        log.add(new Entry(key, ++written[key]));
        if (random.nextBoolean()) {
            log.add(MARKER);
        }
    }

    private void settle() {
        Map<Integer, String> before = owners;
        owners = members.settle(count);
        positions
                .keySet()
                .removeIf(partition -> !requireNonNull(before.get(partition)).equals(owners.get(partition)));
    }

    /** Commits only up to the last record, so a marker before a fence needs a question. */
    private void read(int partition, boolean commits) {
        if (!owners.containsKey(partition)) {
            return;
        }
        CommittedOffset committed = coordinator.shard().shard().offset(GROUP, new PartitionId(ORDERS.id(), partition));
        int position = positions.getOrDefault(partition, committed == null ? 0 : (int) committed.offset());
        List<Entry> log = logs.get(partition);
        for (int at = position, left = 2; at < log.size() && left > 0; at++) {
            if (!log.get(at).equals(MARKER)) {
                handle(log.get(at), partition);
                position = at + 1;
                left--;
            }
        }
        positions.put(partition, position);
        if (commits) {
            members.commit(partition, position);
        }
    }

    /** A partition's new owner may repeat records, but not those of a key that has continued in a child. */
    private void handle(Entry entry, int partition) {
        int key = entry.key();
        if (entry.sequence() > handled[key] + 1 || partition < handledIn[key]) {
            reordered++;
        }
        handled[key] = Math.max(handled[key], entry.sequence());
        handledIn[key] = partition;
    }

    private boolean isDrained(FenceQuestion question) {
        return logs
                .get(question.fence().parent().index())
                .subList((int) question.position(), (int) question.fence().offset())
                .stream()
                .allMatch(MARKER::equals);
    }

    private TopicShape shape() {
        return shape(count, ordered ? splits : List.of());
    }

    static TopicShape shape(int count, List<Split> splits) {
        List<PartitionUid> uids =
                IntStream.rangeClosed(1, count).mapToObj(PartitionUid::new).toList();
        return new TopicShape(ORDERS.id(), ORDERS.name(), count, uids, false, TopicGrowth.NONE.withSplits(splits));
    }
}
