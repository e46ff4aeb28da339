package io.thalweg.cli.record;

import io.thalweg.cli.terminal.Amount;
import io.thalweg.client.api.producer.ProducerRecord;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of an input, one a line. What only comes from how a file was saved is no part of them: carriage returns
 * of Windows line ends, and empty lines at the end. Not thread-safe.
 */
final class RecordSource {
    private static final byte[] NOTHING = {};

    private final LineReader lines;
    private final LineFormat format;
    private final Blank blank;
    private final TextCheck check = new TextCheck();
    private byte @Nullable [] held;
    private long number;
    private long waitingBlanks;
    private long sentBlanks;
    private long skippedBlanks;
    private long carriageReturns;
    private long firstWithoutText;

    /** What an empty line is. */
    enum Blank {
        /** No record. */
        SKIPPED,
        /** A record with an empty value, unless only empty lines follow. */
        VALUE,
        /** A line like every other; carriage returns stay, too. */
        RAW
    }

    RecordSource(InputStream in, LineFormat format, Blank blank) {
        this.lines = new LineReader(in);
        this.format = format;
        this.blank = blank;
    }

    /** Number of the line that the last record was made of; from 1. */
    long line() {
        return number;
    }

    /**
     * The next record, or null at the end.
     *
     * @throws WrongLine if a line is no record; has its number
     */
    @Nullable
    ProducerRecord<byte[], byte[]> next() throws IOException, WrongLine {
        try {
            return read();
        } catch (WrongLine e) {
            throw e.at(number);
        }
    }

    private @Nullable ProducerRecord<byte[], byte[]> read() throws IOException, WrongLine {
        if (held == null) {
            held = nextLine();
        }
        if (held == null) {
            skippedBlanks += waitingBlanks;
            waitingBlanks = 0;
            return null;
        }
        number = lines.lines() - waitingBlanks;
        if (waitingBlanks > 0) {
            waitingBlanks--;
            sentBlanks++;
            return format.record(NOTHING);
        }
        byte[] line = held;
        held = null;
        try {
            return format.record(line);
        } catch (WrongLine e) {
            if (blank != Blank.SKIPPED || !isSpace(line)) {
                throw e;
            }
            skippedBlanks++;
            return read();
        }
    }

    private static boolean isSpace(byte[] line) {
        for (byte each : line) {
            if (each != ' ' && each != '\t') {
                return false;
            }
        }
        return true;
    }

    /** The next line that is a record for sure; counts empty ones before it. */
    private byte @Nullable [] nextLine() throws IOException, WrongLine {
        while (true) {
            number = lines.lines() + 1;
            byte[] line = lines.next();
            if (line == null || blank == Blank.RAW) {
                return line;
            }
            requireLineFeeds(line);
            line = withoutReturn(line);
            if (line.length > 0) {
                lookAt(line);
                return line;
            }
            if (blank == Blank.SKIPPED) {
                skippedBlanks++;
            } else if (number == 1) {
                // Nothing but an empty line is meant as one.
                return line;
            } else {
                waitingBlanks++;
            }
        }
    }

    private void requireLineFeeds(byte[] line) throws WrongLine {
        if (number == 1 && !lines.lineFeed() && indexOfReturn(line) < line.length - 1) {
            throw new WrongLine(
                    "NO_LINE_FEED",
                    "is the only line: the input uses carriage returns as line endings",
                    "convert it, for example with `tr '\\r' '\\n'`; --raw sends it as one record");
        }
    }

    private static int indexOfReturn(byte[] line) {
        for (int i = 0; i < line.length; i++) {
            if (line[i] == '\r') {
                return i;
            }
        }
        return line.length;
    }

    private byte[] withoutReturn(byte[] line) {
        if (line.length == 0 || line[line.length - 1] != '\r') {
            return line;
        }
        carriageReturns++;
        return Arrays.copyOf(line, line.length - 1);
    }

    private void lookAt(byte[] line) {
        if (firstWithoutText == 0 && !check.isText(line)) {
            firstWithoutText = number;
        }
    }

    /** What was done to the input, or may surprise, a sentence each. */
    List<String> notes() {
        List<String> notes = new ArrayList<>();
        if (carriageReturns > 0) {
            notes.add("the input has Windows line endings; carriage returns were removed (--raw keeps them)");
        }
        if (skippedBlanks > 0) {
            notes.add(Amount.count(skippedBlanks) + " empty lines were skipped");
        }
        if (sentBlanks > 0) {
            notes.add(Amount.count(sentBlanks) + " empty lines between others were sent as empty values");
        }
        if (firstWithoutText > 0) {
            notes.add("line " + firstWithoutText + " is not UTF-8; its bytes were sent unchanged");
        }
        return notes;
    }
}
