package io.thalweg.broker.check;

import java.util.Locale;

/**
 * One line of a check.
 *
 * @param subject what was looked at, in a word or two
 * @param text what was found
 * @param remedy what to do; empty if nothing, or if the text says it
 */
public record Finding(Level level, String subject, String text, String remedy) {

    /** How bad it is. */
    public enum Level {
        OK,
        /** It could not be found out. */
        UNKNOWN,
        /** The broker would serve, at a risk. */
        WARNING,
        /** The broker would not start, or not serve. */
        PROBLEM
    }

    public static Finding ok(String subject, String text) {
        return new Finding(Level.OK, subject, text, "");
    }

    public static Finding warning(String subject, String text, String remedy) {
        return new Finding(Level.WARNING, subject, text, remedy);
    }

    public static Finding problem(String subject, String text, String remedy) {
        return new Finding(Level.PROBLEM, subject, text, remedy);
    }

    /** As it is printed. */
    public String lines() {
        String label = level.compareTo(Level.WARNING) < 0 ? level.name().toLowerCase(Locale.ROOT) : level.name();
        return "%-8s %-12s %s\n".formatted(label, subject, text)
                + (remedy.isEmpty() ? "" : " ".repeat(22) + "try: " + remedy + "\n");
    }
}
