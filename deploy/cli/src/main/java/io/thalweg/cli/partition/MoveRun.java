package io.thalweg.cli.partition;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.reassignment.MoveBatch;
import io.thalweg.client.api.admin.reassignment.MoveBatchOutcome;
import io.thalweg.client.api.admin.reassignment.PartitionMove;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Offers moves to the cluster until all have begun, and waits for their end, within the time of one command. */
final class MoveRun {
    private static final Duration PAUSE = Duration.ofMillis(200);
    private static final int ATTEMPTS = 3;

    private final Admin admin;
    private final ClusterOptions cluster;
    private final PaceOptions pace;
    private final @Nullable Duration longest;
    private final Consumer<String> notes;
    private final CopyWarnings copies;
    private final long beginNanos = System.nanoTime();
    private final Set<String> warnings = new LinkedHashSet<>();

    /**
     * @param longest null for as long as it takes
     * @param notes hears each warning once
     */
    MoveRun(Admin admin, ClusterOptions cluster, PaceOptions pace, @Nullable Duration longest, Consumer<String> notes) {
        this.admin = admin;
        this.cluster = cluster;
        this.pace = pace;
        this.longest = longest;
        this.notes = notes;
        this.copies = new CopyWarnings(admin, cluster);
    }

    /** Has the cluster check every move, and returns those that would change something. */
    List<PartitionMove> check(List<PartitionMove> moves) {
        List<PartitionMove> changes = new ArrayList<>();
        for (int at = 0; at < moves.size(); at += MoveBatch.MOST_MOVES) {
            MoveBatchOutcome outcome =
                    offer(moves.subList(at, Math.min(moves.size(), at + MoveBatch.MOST_MOVES)), true);
            refuseOutdated(outcome.outdated());
            changes.addAll(outcome.begun());
        }
        return changes;
    }

    /** Fails unless the list is empty. */
    static void refuseOutdated(List<PartitionMove> outdated) {
        if (!outdated.isEmpty()) {
            PartitionMove first = outdated.get(0);
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "STALE_VERSION",
                    first.partition() + " no longer exists, is being moved, or has replicas other than "
                            + MoveView.brokers(first.from()),
                    "generate the plan again, or remove \"from\" from it");
        }
    }

    /**
     * Returns when each move has begun, but for those whose partitions have changed since they were planned.
     *
     * @param progress hears how many are done
     * @return the moves that were left out for that reason
     */
    List<PartitionMove> begin(List<PartitionMove> moves, IntConsumer progress) {
        Map<TopicPartition, PartitionMove> left = new LinkedHashMap<>();
        moves.forEach(move -> left.put(move.partition(), move));
        List<PartitionMove> outdated = new ArrayList<>();
        // One more than there can be room for, so that the call waits for room.
        long offered =
                pace.parallel() == 0 ? MoveBatch.MOST_MOVES : Math.min(pace.parallel() + 1L, MoveBatch.MOST_MOVES);
        while (!left.isEmpty()) {
            MoveBatchOutcome outcome =
                    offer(left.values().stream().limit(offered).toList(), false);
            Stream.of(outcome.begun(), outcome.unchanged(), outcome.outdated())
                    .flatMap(List::stream)
                    .forEach(move -> left.remove(move.partition()));
            outdated.addAll(outcome.outdated());
            progress.accept(Math.max(0, moves.size() - left.size() - outcome.moving()));
            if (!left.isEmpty()) {
                checkTime(outcome.moving() + " partitions are moving and " + left.size() + " have not started");
            }
        }
        return outdated;
    }

    /** Returns when none of these partitions moves. */
    void awaitEnd(Predicate<TopicPartition> ours) {
        for (long moving = moving(ours); moving > 0; moving = moving(ours)) {
            checkTime(moving + " partitions are still moving");
            offer(List.of(), false);
            LockSupport.parkNanos(PAUSE.toNanos());
        }
    }

    private long moving(Predicate<TopicPartition> ours) {
        return cluster.await(admin.listReassignments()).stream()
                .filter(each -> ours.test(each.move().partition()))
                .count();
    }

    /** The same batch again changes nothing, so one whose answer was lost with its broker is repeated. */
    private MoveBatchOutcome offer(List<PartitionMove> moves, boolean dryRun) {
        for (int attempt = 1; ; attempt++) {
            try {
                MoveBatchOutcome outcome = cluster.await(admin.reassignBatch(pace.batch(moves, dryRun)));
                warn(outcome.warnings());
                warn(copies.ifDue());
                return outcome;
            } catch (ThalwegException e) {
                if (!e.outcomeUnknown() || attempt == ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    /** Fails, saying how things stand, if the time is over. */
    void checkTime(String state) {
        if (longest != null && Duration.ofNanos(System.nanoTime() - beginNanos).compareTo(longest) > 0) {
            throw new CommandFailure(
                    ExitCode.UNREACHABLE,
                    "TIMED_OUT",
                    state + " after " + Amount.duration(longest),
                    "started moves continue; run this command again for the"
                            + " rest, or `thalweg partition reassignments` to see progress");
        }
    }

    void warn(List<String> more) {
        more.stream().filter(warnings::add).forEach(notes);
    }

    List<String> warnings() {
        return List.copyOf(warnings);
    }
}
