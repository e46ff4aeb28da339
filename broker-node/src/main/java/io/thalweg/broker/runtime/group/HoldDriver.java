package io.thalweg.broker.runtime.group;

import io.thalweg.broker.group.FenceQuestion;
import io.thalweg.broker.group.classic.ClassicDecision;
import io.thalweg.broker.group.classic.ClassicShard;
import io.thalweg.broker.runtime.coordinator.Shard;
import io.thalweg.broker.runtime.coordinator.Term;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** Releases the held partitions of one term's groups, and has at most one round of questions at the leaders. */
final class HoldDriver implements Shard {
    private final Term term;
    private final ClassicShard shard;
    private final FenceLeaders leaders;
    private final Consumer<ClassicDecision> submit;
    private boolean asking;

    HoldDriver(Term term, ClassicShard shard, FenceLeaders leaders, Consumer<ClassicDecision> submit) {
        this.term = term;
        this.shard = shard;
        this.leaders = leaders;
        this.submit = submit;
    }

    @Override
    public boolean owns(byte[] key) {
        return false;
    }

    @Override
    public void restore(byte[] key, byte[] value) {}

    @Override
    public void onTick() {
        Set<FenceQuestion> questions = new HashSet<>();
        submit.accept(shard.onHoldTick(term.nowMillis(), questions));
        if (!asking && !questions.isEmpty()) {
            asking = true;
            var _ = leaders.ask(questions)
                    .exceptionally(_ -> Map.of())
                    .thenAccept(answers -> term.post(() -> onAnswers(answers)));
        }
    }

    private void onAnswers(Map<FenceQuestion, FenceQuestion.Answer> answers) {
        asking = false;
        submit.accept(shard.onAnswers(answers));
    }
}
