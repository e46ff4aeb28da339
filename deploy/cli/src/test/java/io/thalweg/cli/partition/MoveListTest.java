package io.thalweg.cli.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.terminal.Json;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.reassignment.PartitionMove;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class MoveListTest {

    @Test
    void shouldReadListsAndRanges() {
        assertThat(MoveList.of("t", "0,3,8-10", List.of(1)))
                .map(move -> move.partition().partition())
                .containsExactly(0, 3, 8, 9, 10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-1", "3-1", "1,", "x", "0-2,1", "0-999999999", "4294967296"})
    void shouldRefuseWhatNamesNoPartitions(String text) {
        assertThatThrownBy(() -> MoveList.of("t", text, List.of(1))).isInstanceOf(IllegalArgumentException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void shouldReadWhatADryRunPrintsAsEditorsSaveIt(String encoding) {
        var move = new PartitionMove(new TopicPartition("t", 2), List.of(1, 2), List.of(3, 2));
        String text = "\uFEFF" + Json.text(Json.object("copies", 1, "moves", List.of(MoveView.json(move)))) + "\r\n";

        assertThat(MoveList.parse("plan", text.getBytes(Charset.forName(encoding))))
                .containsExactly(move);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            []                                                       | no "moves" array
            {"moves":[1]}                                            | move 1 has no "topic"
            {"moves":[{"topic":"t","partition":0,"replicas":[1]}]}   | unknown field "replicas"
            {"moves":[{"topic":"t","to":[1]}]}                       | "partition" of move 1
            {"moves":[{"topic":"t","partition":0}]}                  | "to" of move 1 is not a list
            {"moves":[{"topic":"t","partition":0,"to":[4294967297]}]}| a broker in "to"
            """)
    void shouldSayWhatIsWrongWithAPlan(String text, String message) {
        assertThatThrownBy(() -> MoveList.parse("plan", text.getBytes(StandardCharsets.UTF_8)))
                .hasMessageContaining(message);
    }
}
