package io.thalweg.cli.record;

/** A line that is no record; the message goes on after "line 17 ". */
final class WrongLine extends Exception {
    private final String reason;
    private final String remedy;
    private final long line;

    private WrongLine(String reason, String message, String remedy, long line) {
        super(message);
        this.reason = reason;
        this.remedy = remedy;
        this.line = line;
    }

    /**
     * @param reason upper case with underscores, for machines
     * @param message what is wrong with the line
     * @param remedy what to try
     */
    WrongLine(String reason, String message, String remedy) {
        this(reason, message, remedy, 0);
    }

    /** The same with the number of the line, from 1. */
    WrongLine at(long number) {
        return new WrongLine(reason, String.valueOf(getMessage()), remedy, number);
    }

    long line() {
        return line;
    }

    String reason() {
        return reason;
    }

    String remedy() {
        return remedy;
    }
}
