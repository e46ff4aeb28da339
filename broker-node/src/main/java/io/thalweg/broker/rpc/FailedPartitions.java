package io.thalweg.broker.rpc;

import java.math.BigInteger;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;

/** The details of {@code PARTIALLY_STORED}. A client needs every failed partition, and trailers hold only 8 KiB. */
public final class FailedPartitions {
    private static final String LIST = "failedPartitions";
    private static final String MASK = "failedPartitionsMask";

    /** Holds the list of 1,000 partitions, or the mask of the largest topic. */
    private static final int MAX_CHARS = 4_000;

    private FailedPartitions() {}

    /** Lists the partitions. Adds a hexadecimal bit mask if the list will be truncated. */
    public static Map<String, String> details(String cause, Collection<Integer> partitions) {
        String list = partitions.stream().map(String::valueOf).collect(Collectors.joining(","));
        if (list.length() <= MAX_CHARS) {
            return Map.of("cause", cause, LIST, list);
        }
        BigInteger mask = partitions.stream().reduce(BigInteger.ZERO, BigInteger::setBit, BigInteger::or);
        return Map.of("cause", cause, LIST, list, MASK, mask.toString(16));
    }

    static boolean isSentWhole(String name, String value) {
        return (name.equals(LIST) || name.equals(MASK)) && value.length() <= MAX_CHARS;
    }
}
