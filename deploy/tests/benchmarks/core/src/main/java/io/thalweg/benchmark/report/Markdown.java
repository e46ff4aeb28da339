package io.thalweg.benchmark.report;

import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

/** Markdown in the layout of the other pages. */
final class Markdown {
    private static final int COLUMNS = 100;

    private Markdown() {}

    static String row(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    /** Joins blocks with empty lines between them, and omits empty blocks. */
    static String blocks(String... blocks) {
        return Arrays.stream(blocks)
                .map(String::strip)
                .filter(block -> !block.isEmpty())
                .collect(Collectors.joining("\n\n", "", "\n"));
    }

    static String paragraph(String text) {
        return wrapped("", text);
    }

    static String list(List<String> items) {
        return items.stream().map(item -> wrapped("- ", item)).collect(Collectors.joining("\n"));
    }

    private static String wrapped(String prefix, String text) {
        StringBuilder lines = new StringBuilder(prefix);
        int column = prefix.length();
        for (String word : text.strip().split("\\s+", -1)) {
            if (column > prefix.length() && column + 1 + word.length() > COLUMNS) {
                lines.append('\n').append(" ".repeat(prefix.length()));
                column = prefix.length();
            } else if (column > prefix.length()) {
                lines.append(' ');
                column++;
            }
            lines.append(word);
            column += word.length();
        }
        return lines.toString();
    }
}
