package io.thalweg.codec.file;

import java.io.IOException;

/** Bytes that are not text. The message has the line, the cause and the remedy, and never any content. */
public final class UnreadableTextException extends IOException {
    private final int line;
    private final String problem;

    UnreadableTextException(int line, String problem) {
        super("line " + line + " " + problem + "; save the file as UTF-8");
        this.line = line;
        this.problem = problem;
    }

    /** The number of the line, from 1. */
    public int line() {
        return line;
    }

    /** The cause as a predicate, such as "is not valid UTF-8". */
    public String problem() {
        return problem;
    }
}
