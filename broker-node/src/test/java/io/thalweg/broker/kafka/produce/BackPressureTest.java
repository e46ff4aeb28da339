package io.thalweg.broker.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.metadata.model.access.Quota;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class BackPressureTest {

    private final ScriptedAccess access = new ScriptedAccess();
    private final AppendBudget budget = new AppendBudget(1_000, 1);
    private final Set<Runnable> closeListeners = new HashSet<>();
    private final BackPressure pressure = new BackPressure(this::pause, this::onClose);
    private final CompletableFuture<String> answer = new CompletableFuture<>();
    private int pauses;

    @Test
    void shouldNotPauseWithRoomAndWithoutAQuota() {
        pressure.awaitRoom(budget, answer);

        assertThat(charge(1 << 30)).isZero();
        assertThat(pauses).isZero();
    }

    @Test
    void shouldPauseUntilThereIsRoom() {
        budget.take(600);

        pressure.awaitRoom(budget, answer);

        assertThat(pauses).isOne();
        budget.giveBack(600);
        assertThat(pauses).isZero();
        assertThat(closeListeners).isEmpty();
    }

    @Test
    void shouldPauseUntilTheAnswer() {
        pressure.awaitAnswer(answer);

        assertThat(pauses).isOne();
        answer.complete("stored");
        assertThat(pauses).isZero();
    }

    @Test
    void shouldPauseUntilTheAnswerWhenTooManyWaitForRoom() {
        budget.take(600);
        budget.whenRoomy(() -> {});

        pressure.awaitRoom(budget, answer);

        assertThat(pauses).isOne();
        answer.complete("stored");
        assertThat(pauses).isZero();
    }

    @Test
    void shouldGiveUpItsPlaceWhenTheConnectionEnds() {
        budget.take(600);
        pressure.awaitRoom(budget, answer);

        List.copyOf(closeListeners).forEach(Runnable::run);

        assertThat(budget.whenRoomy(() -> {})).isTrue();
    }

    @Test
    void shouldPauseUntilTheBytesArePaidForAndTellHowLong() {
        access.change(edit -> edit.put(new Quota("alice", 1_000, 0, 0)));

        assertThat(charge(2_000)).isBetween(2_000, 2_001);

        access.pass(1_990, () -> assertThat(pauses).isOne());
        access.pass(20, () -> {});
        assertThat(pauses).isZero();
        assertThat(closeListeners).isEmpty();
    }

    private int charge(int bytes) {
        return pressure.charge(access.caller("alice").throttle(Direction.PRODUCE), bytes);
    }

    private Runnable pause() {
        pauses++;
        return () -> pauses--;
    }

    private Runnable onClose(Runnable task) {
        closeListeners.add(task);
        return () -> closeListeners.remove(task);
    }
}
