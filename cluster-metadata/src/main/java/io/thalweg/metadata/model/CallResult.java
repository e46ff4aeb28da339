package io.thalweg.metadata.model;

import java.util.List;

/**
 * What a log remembers of an admin call.
 *
 * @param attempt the latest attempt
 * @param step the latest command of that attempt
 * @param index the position of the call's last change in the log; 0 if the call has changed nothing
 * @param response belongs to that change
 */
public record CallResult(UserAttempt attempt, Step step, long index, CallResponse response) {

    /**
     * The outcome of one command. It has no error message, because messages differ between versions.
     *
     * @param execution random; tells apart the executions of an attempt that a proxy has sent twice
     * @param number counts from 1 within an execution
     * @param items whether each item was accepted, if the command has items
     */
    public record Step(long execution, int number, boolean accepted, List<Boolean> items) {

        public static final Step NONE = new Step(0, 0, false, List.of());

        public Step {
            items = List.copyOf(items);
        }

        public boolean tookEffect() {
            return accepted && (items.isEmpty() || items.contains(true));
        }
    }

    /** A call that has changed nothing so far. */
    public static CallResult open(UserAttempt attempt) {
        return new CallResult(attempt, Step.NONE, 0, CallResponse.EMPTY);
    }

    public boolean tookEffect() {
        return index != 0;
    }
}
