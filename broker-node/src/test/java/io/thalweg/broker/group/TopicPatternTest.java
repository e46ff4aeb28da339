package io.thalweg.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.api.Test;

final class TopicPatternTest {
    @Test
    void shouldTakeInlineFlags() {
        assertThat(TopicPattern.compile("(?i)orders-.*").matches("ORDERS-eu")).isTrue();
        assertThat(TopicPattern.compile("orders-.*").matches("ORDERS-eu")).isFalse();
        assertThat(TopicPattern.compile("(?is)(?:a|b)c").matches("BC")).isTrue();
        assertThat(TopicPattern.compile("(?i)\\Qa.b\\E").matches("A.B")).isTrue();
        assertThat(TopicPattern.compile("(?i)\\Qa.b\\E").matches("axb")).isFalse();
    }

    @Test
    void shouldSayWhatIsWrongWithAPattern() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopicPattern.compile("orders-("))
                .withMessageContaining("missing closing )");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopicPattern.compile("(?x)orders"))
                .withMessageContaining("(?x");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopicPattern.compile("(?=orders).*"))
                .withMessageContaining("not a valid RE2 expression");
    }

    @Test
    void shouldBoundWhatAPatternCosts() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopicPattern.compile("a".repeat(250)))
                .withMessageContaining("at most 249 bytes");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopicPattern.compile("((a{40}){40}){40}"))
                .withMessageContaining("must be at most 1000");
        assertThat(TopicPattern.compile("(".repeat(124) + ")".repeat(124)).matches(""))
                .isTrue();
    }
}
