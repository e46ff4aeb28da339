package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.Coordinator.ORDERS;
import static io.thalweg.broker.group.classic.Coordinator.assignment;
import static io.thalweg.broker.group.classic.Coordinator.bytes;
import static io.thalweg.broker.group.classic.Coordinator.subscription;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.fuzzing.Allocation;
import io.thalweg.fuzzing.FuzzRules;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

/**
 * Any bytes as a row of a classic group, and as what consumers tell each other. The first byte of an input is the
 * length of the key.
 */
final class ClassicRowsFuzzTest implements FuzzRules {
    private static final long PER_BYTE = 128;
    /** Reading a string makes room for the at most 65 535 bytes that its length announces before it has seen them. */
    private static final long MOST_ALLOCATED = 1 << 20;

    /** The generation 9, in a row that only releases up to 0.3.0 write. */
    static final Row FLOOR = new Row(new byte[] {6}, new byte[] {1, 0, 0, 0, 9});

    private static final List<Row> ROWS = List.of(
            ClassicRows.group(new GroupId("g"), new ClassicRows.Head(ClassicState.STABLE, 7, "t", "p", "m", 0)),
            ClassicRows.member(
                    new GroupId("g"),
                    "m",
                    new MemberProfile("i", "c", "h", 1, 2, List.of(new MemberProfile.Protocol("p", bytes("x"))))),
            ClassicRows.assignment(new GroupId("g"), "m", bytes("y")),
            FLOOR);

    @Test
    void shouldWriteTheNextUidAfterAllThatEarlierReleasesRead() {
        var head = new ClassicRows.Head(ClassicState.STABLE, 7, "t", "p", "m", 9);

        assertThat(ClassicRows.group(new GroupId("g"), head).value())
                .asHexString()
                .isEqualToIgnoringCase("01030000000700017400017000016d" + "00000009");
    }

    @Test
    void shouldWriteRowsAsTheyAreStored() {
        assertThat(ROWS)
                .map(row -> HexFormat.of().formatHex(row.key()) + " "
                        + HexFormat.of().formatHex(Objects.requireNonNull(row.value())))
                .containsExactly(
                        "03000167 01030000000700017400017000016d",
                        "0400016700016d 010001690001630001680000000100000002000000010001700000000178",
                        "0500016700016d 010000000179",
                        "06 0100000009");
    }

    @Override
    public List<byte[]> seeds() {
        Stream<Row> told = Stream.of(subscription("orders", "bills"), assignment(new TopicPartition("orders", 1)))
                .map(said -> new Row(new byte[0], said.toArray()));
        return Stream.concat(ROWS.stream(), told)
                .map(ClassicRowsFuzzTest::input)
                .toList();
    }

    private static byte[] input(Row row) {
        byte[] value = Objects.requireNonNull(row.value());
        return ByteBuffer.allocate(1 + row.key().length + value.length)
                .put((byte) row.key().length)
                .put(row.key())
                .put(value)
                .array();
    }

    @Override
    public void feed(byte[] input) throws Exception {
        if (input.length == 0) {
            return;
        }
        int split = 1 + Math.min(input[0] & 0xff, input.length - 1);
        byte[] key = Arrays.copyOfRange(input, 1, split);
        byte[] value = Arrays.copyOfRange(input, split, input.length);
        Allocation.within(MOST_ALLOCATED + PER_BYTE * input.length, () -> {
            ConsumerProtocol.topics(OpaqueBytes.wrap(value));
            assertThat(ConsumerProtocol.partitions(OpaqueBytes.wrap(value), Map.of(ORDERS.name(), ORDERS))
                            .size())
                    .isLessThanOrEqualTo(ORDERS.partitions());
            try {
                ClassicRows.decode(key, value, new ClassicTable());
                return true;
            } catch (IllegalArgumentException refused) {
                return false;
            }
        });
    }
}
