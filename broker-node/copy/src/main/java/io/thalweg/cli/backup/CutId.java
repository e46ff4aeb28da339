package io.thalweg.cli.backup;

import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a cut of the continuous backup. Names sort by sequence, and then by image index.
 *
 * @param sequence one more than that of the committed cut that this one continues
 * @param imageIndex the metadata index of its tier roots
 * @param keptFrom cuts with a lower sequence have expired
 * @param nonce distinguishes the cuts of two writers
 */
public record CutId(long sequence, long imageIndex, Instant time, long keptFrom, long nonce) {
    private static final Pattern NAME = Pattern.compile("(\\d{12})-(\\d{18})-(\\d{1,18})-(\\d{1,12})-([0-9a-f]{16})");

    /** Returns nothing for any other name, such as that of an unfinished file. */
    public static Optional<CutId> parse(String name) {
        return Optional.of(NAME.matcher(name))
                .filter(Matcher::matches)
                .map(parts -> new CutId(
                        Long.parseLong(parts.group(1)),
                        Long.parseLong(parts.group(2)),
                        Instant.ofEpochMilli(Long.parseLong(parts.group(3))),
                        Long.parseLong(parts.group(4)),
                        Long.parseUnsignedLong(parts.group(5), 16)));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT, "%012d-%018d-%d-%d-%016x", sequence, imageIndex, time.toEpochMilli(), keptFrom, nonce);
    }
}
