package io.thalweg.broker.simulation.transaction;

import com.google.protobuf.ByteString;
import io.thalweg.broker.simulation.Violation;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.CutLog;
import io.thalweg.proto.v1.TakeCutResponse;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Compares cuts with the final logs and with what the producers did: C1 to C5 of docs/design/copies.md#cuts. */
final class CutOracle {
    enum Reached {
        EXCLUDED_BELOW_END,
        INCLUDED_AFTER_EXCLUDED,
        INCLUDED_BEFORE_MARKER,
        DEFERRAL_EXPIRED
    }

    private final World world;
    private final List<Application> applications;
    /** The records of committed transactions, by id. */
    private final Map<Long, LogOracle.Entry> readable = new HashMap<>();

    CutOracle(World world, List<Application> applications) {
        this.world = world;
        this.applications = applications;
        world.partitions.stream()
                .flatMap(partition -> partition.oracle.entries().stream())
                .filter(entry -> entry.key != null && !entry.isAborted())
                .forEach(entry -> readable.put(entry.recordId, entry));
    }

    void check(TakeCutResponse cut) {
        Set<Long> records = new HashSet<>();
        cut.getLogsList().stream()
                .filter(log -> TopicId.fromBytes(log.getTopicId().toByteArray()).equals(World.OUTPUT_TOPIC))
                .forEach(log -> copy(cut, log, records));
        if (!records.isEmpty()
                && cut.getPlainTopicIdsList().contains(ByteString.copyFrom(World.OUTPUT_TOPIC.toBytes()))) {
            throw new Violation("C1", "a cut with transactions calls their topic plain");
        }
        if (!cut.getPlainTopicIdsList()
                .contains(ByteString.copyFrom(World.INPUT.topic().toBytes()))) {
            throw new Violation("C1", "a cut does not know that its input has no transactions");
        }
        long lastIncludedMillis = 0;
        long firstExcludedMillis = Long.MAX_VALUE;
        for (Application application : applications) {
            NavigableSet<Long> processed = new TreeSet<>();
            for (Attempt attempt : application.attempts) {
                if (isIncluded(attempt, records)) {
                    attempt.position.ifPresent(processed::add);
                    lastIncludedMillis = Math.max(lastIncludedMillis, attempt.endRequestedMillis);
                } else {
                    firstExcludedMillis = Math.min(firstExcludedMillis, visibleMillis(attempt));
                }
            }
            checkOffset(cut, application, processed);
        }
        // Whatever was visible before a commit was requested may have been its input, as in a chain of applications.
        if (firstExcludedMillis < lastIncludedMillis) {
            throw new Violation(
                    "C3",
                    "a cut has a commit of " + lastIncludedMillis + ", but not one that was visible at "
                            + firstExcludedMillis);
        }
        if (firstExcludedMillis < cut.getTimeMillis()) {
            throw new Violation(
                    "C4", "the cut of " + cut.getTimeMillis() + " lacks a commit of " + firstExcludedMillis);
        }
    }

    private void copy(TakeCutResponse cut, CutLog log, Set<Long> records) {
        List<LogOracle.Entry> entries =
                world.partitions.get(log.getPartition()).oracle.entries();
        boolean gap = false;
        for (int offset = 0; offset < log.getEnd(); offset++) {
            LogOracle.Entry entry = entries.get(offset);
            LogOracle.Key key = entry.key;
            if (key == null || entry.isAborted()) {
                continue;
            }
            if (cut.getExcludedList().stream()
                    .noneMatch(
                            first -> first.getProducerId() == key.producerId() && first.getNumber() <= key.number())) {
                records.add(entry.recordId);
                world.cluster.reachIf(gap, Reached.INCLUDED_AFTER_EXCLUDED);
                world.cluster.reachIf(entry.markedMillis > cut.getTimeMillis() + 500, Reached.INCLUDED_BEFORE_MARKER);
            } else if (offset < log.getStable()) {
                throw new Violation("C5", "offset " + offset + " is excluded from " + log);
            } else {
                gap = true;
            }
        }
        world.cluster.reachIf(gap, Reached.EXCLUDED_BELOW_END);
    }

    /** A batch that was still in flight at the commit may be missing, as it may in the source. */
    private static boolean isIncluded(Attempt attempt, Set<Long> records) {
        long included = attempt.sends.stream()
                .filter(send -> records.contains(send.recordId))
                .count();
        if (included > 0 && included < attempt.confirmed) {
            throw new Violation("C1", attempt + " is torn");
        }
        return included > 0;
    }

    /** When another application could first know of the commit; never, if there was none. */
    private long visibleMillis(Attempt attempt) {
        return attempt.sends.stream()
                .map(send -> readable.get(send.recordId))
                .filter(Objects::nonNull)
                .mapToLong(entry -> Math.min(entry.markedMillis, attempt.endAcknowledgedMillis))
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private static void checkOffset(TakeCutResponse cut, Application application, NavigableSet<Long> processed) {
        long offset = cut.getOffsets().getOffsetsList().stream()
                .filter(entry -> entry.getGroup().equals(application.group.value()))
                .mapToLong(entry -> entry.getOffset().getOffset())
                .sum();
        if (processed.size() != offset || !processed.tailSet(offset).isEmpty()) {
            throw new Violation("C2", application.name + " has offset " + offset + " and the output for " + processed);
        }
    }
}
