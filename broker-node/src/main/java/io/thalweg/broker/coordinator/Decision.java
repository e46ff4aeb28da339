package io.thalweg.broker.coordinator;

import java.util.List;

/**
 * Rows to append as one batch, and what follows from them.
 *
 * @param rows may be empty; the effects then wait only for earlier decisions
 * @param effects to run when these rows and those of all earlier decisions are committed, and never otherwise
 */
public record Decision(List<Row> rows, Runnable effects) {
    /** Changes nothing. */
    public static final Decision NONE = new Decision(List.of(), () -> {});
}
