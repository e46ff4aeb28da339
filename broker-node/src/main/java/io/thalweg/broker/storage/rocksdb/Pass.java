package io.thalweg.broker.storage.rocksdb;

import io.thalweg.broker.log.LogDamage;
import io.thalweg.broker.log.ReclaimControl;
import io.thalweg.broker.record.LogId;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** One call of {@code reclaim}: its pace, and the damage that it has found. For one thread. */
final class Pass {
    private final ReclaimControl control;
    private final BooleanSupplier closing;
    private final LongSupplier writeSequence;
    private final Map<LogId, LogDamage> suspects = new LinkedHashMap<>();
    private BooleanSupplier urgent = () -> true;
    private long seenSequence;

    /** Ends a pass between two steps. Every such state is also one that a crash can leave. */
    static final class Ended extends RuntimeException {
        Ended() {
            super("the pass was ended", null, false, false);
        }
    }

    Pass(ReclaimControl control, BooleanSupplier closing, LongSupplier writeSequence) {
        this.control = control;
        this.closing = closing;
        this.writeSequence = writeSequence;
        seenSequence = writeSequence.getAsLong();
    }

    /** The steps from here on pause for writers, except while the condition holds. */
    void hurryWhile(BooleanSupplier condition) {
        urgent = condition;
    }

    /** @throws Ended if the store is closing, or the caller wants the pass to end */
    void step() {
        long sequence = writeSequence.getAsLong();
        boolean mayPause = sequence != seenSequence && !urgent.getAsBoolean();
        seenSequence = sequence;
        if (closing.getAsBoolean() || !control.betweenSteps(mayPause)) {
            throw new Ended();
        }
    }

    boolean hasTimeLeft() {
        return control.hasTimeLeft();
    }

    long nowMillis() {
        return control.nowMillis();
    }

    /** A batch failed its check. A concurrent change of the log can cause that too, so it is read again later. */
    void suspect(LogDamage damage) {
        suspects.putIfAbsent(damage.log(), damage);
    }

    /** Returns the first suspect batch of each log. */
    Collection<LogDamage> suspects() {
        return suspects.values();
    }
}
