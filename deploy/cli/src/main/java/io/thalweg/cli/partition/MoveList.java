package io.thalweg.cli.partition;

import io.thalweg.cli.terminal.Json;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.reassignment.PartitionMove;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads which partitions are to go where. What is wrong is an {@code IllegalArgumentException}. */
final class MoveList {
    private static final Pattern RANGE = Pattern.compile("\\+?(\\d{1,10})(?:-(\\d{1,5}))?");
    private static final Set<String> FIELDS = Set.of("topic", "partition", "from", "to");
    private static final String EXAMPLE = "{\"moves\":[{\"topic\":\"orders\",\"partition\":0,\"to\":[4,1,2]}]}";

    private MoveList() {}

    /** The same replicas for partitions such as {@code 0,3,8-11}. */
    static List<PartitionMove> of(String topic, String partitions, List<Integer> replicas) {
        List<PartitionMove> moves = new ArrayList<>();
        for (String part : partitions.split(",", -1)) {
            Matcher range = RANGE.matcher(part.strip());
            long first = range.matches() ? Long.parseLong(range.group(1)) : -1;
            long last = first < 0 || range.group(2) == null ? first : Long.parseLong(range.group(2));
            if (first < 0 || last < first || last > Integer.MAX_VALUE) {
                throw new IllegalArgumentException("'" + partitions
                        + "' is not a partition list such as 3 or 0,3,8-11; PARTITION must not be negative");
            }
            for (long index = first; index <= last; index++) {
                moves.add(new PartitionMove(new TopicPartition(topic, (int) index), List.of(), replicas));
            }
        }
        return distinct(moves);
    }

    /** The moves of a document as the dry runs print it. */
    static List<PartitionMove> parse(String source, byte[] document) {
        try {
            if (!(Json.parse(document) instanceof Map<?, ?> plan && plan.get("moves") instanceof List<?> entries)) {
                throw new IllegalArgumentException("it has no \"moves\" array");
            }
            List<PartitionMove> moves = new ArrayList<>();
            entries.forEach(entry -> moves.add(move(entry, "move " + (moves.size() + 1))));
            return distinct(moves);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    source + " is not a valid plan such as " + EXAMPLE + ": " + e.getMessage(), e);
        }
    }

    private static PartitionMove move(@Nullable Object entry, String which) {
        if (!(entry instanceof Map<?, ?> move && move.get("topic") instanceof String topic)) {
            throw new IllegalArgumentException(which + " has no \"topic\"");
        }
        for (Object field : move.keySet()) {
            if (!FIELDS.contains(String.valueOf(field))) {
                throw new IllegalArgumentException(which + " has the unknown field \"" + field + "\"");
            }
        }
        return new PartitionMove(
                new TopicPartition(topic, number(move.get("partition"), "\"partition\" of " + which)),
                move.get("from") == null ? List.of() : brokers(move.get("from"), "\"from\" of " + which),
                brokers(move.get("to"), "\"to\" of " + which));
    }

    private static List<Integer> brokers(@Nullable Object value, String what) {
        if (!(value instanceof List<?> ids)) {
            throw new IllegalArgumentException(what + " is not a list of broker IDs");
        }
        return ids.stream().map(id -> number(id, "a broker in " + what)).toList();
    }

    private static int number(@Nullable Object value, String what) {
        if (!(value instanceof Long number) || number < 0 || number > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(what + " is not a non-negative integer");
        }
        return number.intValue();
    }

    private static List<PartitionMove> distinct(List<PartitionMove> moves) {
        Set<TopicPartition> seen = new HashSet<>();
        for (PartitionMove move : moves) {
            if (!seen.add(move.partition())) {
                throw new IllegalArgumentException(move.partition() + " is listed twice");
            }
        }
        return moves;
    }
}
