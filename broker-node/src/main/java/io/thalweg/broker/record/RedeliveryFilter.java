package io.thalweg.broker.record;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Finds the redelivered dead letters that a reader must not get. Such a record has the header {@link #HEADER} with the
 * value {@code TOPIC/GROUP}, and is only for that group. A header that names another topic was merely copied. The
 * client's {@code DeadLetter} has the same rule.
 *
 * @param group null for a reader whose group is unknown, which gets no redelivery
 */
public record RedeliveryFilter(String topic, @Nullable String group) {
    public static final String HEADER = "thalweg.redelivery";

    private static final ByteBuffer HEADER_BYTES = ByteBuffer.wrap(HEADER.getBytes(StandardCharsets.UTF_8));

    public boolean omits(PlainRecord record) {
        ByteBuffer target = null;
        for (RecordHeader header : record.headers()) {
            if (header.name().equals(HEADER)) {
                target = header.value().duplicate();
            }
        }
        return target != null && isForOthers(target);
    }

    /** Tests the record at which the walk stands. */
    public boolean omits(RecordWalk walk) {
        if (walk.headerCount() == 0) {
            return false;
        }
        ByteBuffer target = null;
        for (HeaderWalk header = walk.walkHeaders(); header.next(); ) {
            if (header.nameLength() == HEADER_BYTES.capacity()
                    && walk.bytes().slice(header.nameAt(), header.nameLength()).equals(HEADER_BYTES)) {
                target = walk.bytes().slice(header.valueAt(), Math.max(0, header.valueLength()));
            }
        }
        return target != null && isForOthers(target);
    }

    private boolean isForOthers(ByteBuffer value) {
        String target = StandardCharsets.UTF_8.decode(value).toString();
        return target.startsWith(topic + "/")
                && !target.substring(topic.length() + 1).equals(group);
    }
}
