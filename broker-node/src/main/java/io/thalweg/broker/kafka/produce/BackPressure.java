package io.thalweg.broker.kafka.produce;

import io.thalweg.broker.rpc.produce.AppendBudget;
import io.thalweg.broker.security.quota.Throttle;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Holds a producer back by not reading its connection, which needs no refusal and so keeps its batches in order. */
final class BackPressure {

    private final Supplier<Runnable> pauseReading;
    private final UnaryOperator<Runnable> onClose;

    /** Both are those of a {@code KafkaConnection}, and give what undoes them. */
    BackPressure(Supplier<Runnable> pauseReading, UnaryOperator<Runnable> onClose) {
        this.pauseReading = pauseReading;
        this.onClose = onClose;
    }

    /**
     * Waits while the unanswered batches of all producers take too much memory. If too many wait for that, it waits for
     * the answer to the last request, so that at least no further request overlaps it.
     */
    void awaitRoom(AppendBudget budget, CompletableFuture<?> answer) {
        if (budget.isRoomy()) {
            return;
        }
        Pause pause = new Pause(pauseReading.get());
        pause.unsubscribe = onClose.apply(() -> budget.forget(pause));
        if (!budget.whenRoomy(pause)) {
            answer.whenComplete((any, problem) -> pause.run());
        }
    }

    /** Waits for the answer to the last request, as a broker of Kafka's always does. */
    void awaitAnswer(CompletableFuture<?> answer) {
        Runnable resume = pauseReading.get();
        answer.whenComplete((any, problem) -> resume.run());
    }

    /** Charges bytes to the user's quota and waits until they are paid for; gives for how long, in milliseconds. */
    int charge(Throttle throttle, long bytes) {
        throttle.charge(bytes);
        long nanos = throttle.waitNanos();
        if (nanos <= 0) {
            return 0;
        }
        Pause pause = new Pause(pauseReading.get());
        pause.unsubscribe = onClose.apply(pause);
        awaitQuota(throttle, pause);
        return (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(nanos) + 1);
    }

    private static void awaitQuota(Throttle throttle, Pause pause) {
        if (!pause.over.get() && throttle.waitNanos() > 0) {
            throttle.later(() -> awaitQuota(throttle, pause));
        } else {
            pause.run();
        }
    }

    /** Ends when it is run, on any thread. */
    private static final class Pause implements Runnable {
        private final Runnable resume;
        private final AtomicBoolean over = new AtomicBoolean();
        private volatile Runnable unsubscribe = () -> {};

        Pause(Runnable resume) {
            this.resume = resume;
        }

        @Override
        public void run() {
            if (over.compareAndSet(false, true)) {
                unsubscribe.run();
                resume.run();
            }
        }
    }
}
