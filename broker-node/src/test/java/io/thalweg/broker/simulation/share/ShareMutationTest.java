package io.thalweg.broker.simulation.share;

import io.thalweg.broker.share.ShareRule;
import io.thalweg.harness.Slow;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Shows that the simulation would notice: with any one rule broken, some seed violates the rule's invariant. */
@Tag("simulator")
@Slow
final class ShareMutationTest {
    private static final Map<ShareRule, Integer> KNOWN_SEEDS = Map.of(
            ShareRule.STORE_START,
            199,
            ShareRule.EVERY_ACK_AFTER_WRITE,
            110,
            ShareRule.DELIVER_WITH_LEASE,
            577,
            ShareRule.TIME_FOR_RESERVATIONS,
            883);

    @ParameterizedTest
    @EnumSource
    void shouldNeedEachRule(ShareRule rule) {
        ShareSimulation.seeds(Set.of(rule)).expectViolation(rule, invariantOf(rule), KNOWN_SEEDS.getOrDefault(rule, 1));
    }

    @Test
    void shouldNeedAWriteForARenewal() {
        ShareRule rule = ShareRule.EVERY_ACK_AFTER_WRITE;
        ShareSimulation.seeds(Set.of(rule)).expectViolation(rule, "Q3", 153);
    }

    private static String invariantOf(ShareRule rule) {
        return switch (rule) {
            case FINISH_AFTER_DEAD_LETTER, STORE_START, CHECK_STATE_EPOCH -> "Q1";
            case ACK_AFTER_WRITE,
                    EVERY_ACK_AFTER_WRITE,
                    REPEAT_FAILED_WRITE,
                    STOP_WHEN_FENCED,
                    NUMBER_WRITES,
                    DELIVER_WITH_LEASE,
                    TIME_FOR_RESERVATIONS -> "Q2";
            case ORDER_BY_KEY, DEFER_BEHIND_KEY -> "Q4";
            case WAIT_UNTIL_DUE, BACK_OFF -> "Q5";
            default -> "Q3";
        };
    }
}
