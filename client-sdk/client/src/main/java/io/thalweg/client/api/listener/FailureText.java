package io.thalweg.client.api.listener;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * An application's exception as text of bounded length. The exception's own methods may throw, and its causes may form
 * a cycle.
 */
final class FailureText {
    private static final int MAX_CAUSES = 1_000;
    /** A shortened trace has the outermost exception and this many of the innermost. */
    private static final int MAX_TRACED_CAUSES = 7;

    private static final int OMISSION_NOTE_CHARS = 40;

    private FailureText() {}

    static String message(Throwable failure) {
        return safely(() -> Objects.toString(failure.getMessage(), ""), "");
    }

    /** The class and message of the innermost cause; empty if the exception has no cause. */
    static String rootCause(Throwable failure) {
        List<Throwable> chain = chain(failure);
        return chain.size() == 1 ? "" : headline(chain.get(chain.size() - 1));
    }

    /** The stack trace. If it is too long, the exception and its causes get equal shares of the space. */
    static String trace(Throwable failure, int maxChars) {
        String whole = safely(() -> print(failure), "");
        if (!whole.isEmpty() && whole.length() <= maxChars) {
            return wellFormed(whole);
        }
        List<Throwable> chain = chain(failure);
        List<Throwable> causes = chain.subList(Math.max(1, chain.size() - MAX_TRACED_CAUSES), chain.size());
        int share = (maxChars - OMISSION_NOTE_CHARS) / (causes.size() + 1);
        StringBuilder trace = new StringBuilder(section("", failure, share));
        int omitted = chain.size() - 1 - causes.size();
        if (omitted > 0) {
            trace.append("... ").append(omitted).append(" causes omitted\n");
        }
        causes.forEach(cause -> trace.append(section("Caused by: ", cause, share)));
        return wellFormed(trace.toString());
    }

    static String truncate(String text, int maxChars) {
        return wellFormed(text.substring(0, Math.min(maxChars, text.length())));
    }

    /** Replaces unpaired surrogates, which a header would reject. */
    private static String wellFormed(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
    }

    private static String section(String prefix, Throwable failure, int maxChars) {
        StringBuilder text = new StringBuilder(truncate(prefix + headline(failure), maxChars / 2)).append('\n');
        StackTraceElement[] frames = safely(failure::getStackTrace, new StackTraceElement[0]);
        for (int index = 0; index < frames.length; index++) {
            String line = "\tat " + frames[index] + "\n";
            if (text.length() + line.length() > maxChars - OMISSION_NOTE_CHARS) {
                return text + "\t... " + (frames.length - index) + " more\n";
            }
            text.append(line);
        }
        return text.toString();
    }

    private static String headline(Throwable failure) {
        String message = message(failure);
        return failure.getClass().getName() + (message.isEmpty() ? "" : ": " + message);
    }

    private static List<Throwable> chain(Throwable failure) {
        return safely(
                () -> Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .distinct()
                        .toList(),
                List.of(failure));
    }

    private static String print(Throwable failure) {
        StringWriter trace = new StringWriter();
        failure.printStackTrace(new PrintWriter(trace));
        return trace.toString();
    }

    private static <T> T safely(Supplier<T> source, T fallback) {
        try {
            return source.get();
        } catch (RuntimeException | StackOverflowError e) {
            return fallback;
        }
    }
}
