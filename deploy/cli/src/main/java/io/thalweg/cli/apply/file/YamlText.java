package io.thalweg.cli.apply.file;

import io.thalweg.codec.file.TextFiles;
import io.thalweg.codec.file.UnreadableTextException;
import java.text.Normalizer;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.ReaderException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Parses the bytes of a file, as editors and shells save them, into YAML nodes. An error never quotes a line, which
 * could contain a password.
 */
final class YamlText {
    static final int MAX_BYTES = 16 << 20;

    private static final Pattern INDENTATION = Pattern.compile("\\h*");
    private static final Pattern SPECIAL_SPACE = Pattern.compile("[\\h&&[^ \\t]]");

    private final Problems problems;
    private final List<String> lines;

    /** Throws the failure of {@code problems} if the bytes are not text. */
    YamlText(byte[] bytes, Problems problems) {
        this.problems = problems;
        this.lines = decode(bytes, problems).lines().map(YamlText::normalized).toList();
    }

    private static String decode(byte[] bytes, Problems problems) {
        if (bytes.length > MAX_BYTES) {
            problems.invalid(Problems.NO_LINE, "the file is larger than " + (MAX_BYTES >> 20) + " MiB; split it");
            throw problems.failure();
        }
        try {
            // Concatenated files have a byte-order mark at the start of each part.
            return TextFiles.decode(bytes).replaceAll("(?m)^\\x{FEFF}+", "");
        } catch (UnreadableTextException e) {
            problems.invalid(e.line(), "the text " + e.problem() + "; save the file as UTF-8");
            throw problems.failure();
        }
    }

    /** Removes whitespace that has no meaning, but that the parser rejects. No valid value contains a tab. */
    private static String normalized(String line) {
        String indentation = indentation(line);
        String content = line.substring(indentation.length()).stripTrailing();
        return content.isEmpty() || content.startsWith("#") ? "" : indentation + content.replace('\t', ' ');
    }

    private static String indentation(String line) {
        Matcher matcher = INDENTATION.matcher(line);
        return matcher.lookingAt() ? matcher.group() : "";
    }

    /** Whether the last line with content is the end marker. */
    boolean isTerminated() {
        return lines.stream()
                .filter(line -> !line.isEmpty())
                .reduce("", (earlier, later) -> later)
                .matches("\\.\\.\\.( +#.*)?");
    }

    /** Returns the only document, or throws the failure of {@code problems}. */
    Node document() {
        for (int i = 0; i < lines.size(); i++) {
            String confusable = confusable(lines.get(i).replaceFirst(" #.*", ""));
            if (confusable != null) {
                problems.invalid(i + 1, "the line contains " + confusable + "; retype it, or use a YAML escape");
            } else if (lines.get(i).startsWith("```")) {
                problems.invalid(i + 1, "the line is a Markdown code fence; remove it");
            }
        }
        problems.check();
        boolean blank = lines.stream().allMatch(line -> line.isEmpty() || line.equals("..."));
        List<Node> documents = blank ? List.of() : parse();
        problems.check();
        if (documents.isEmpty()) {
            problems.invalid(Problems.NO_LINE, "the file is empty; expected topics, users, acls or quotas");
        } else if (documents.size() > 1) {
            problems.invalid(Fields.line(documents.get(1)), "a second YAML document starts here; merge the two");
        }
        problems.check();
        return documents.get(0);
    }

    private List<Node> parse() {
        String text = String.join("\n", lines) + "\n";
        LoadSettings settings = LoadSettings.builder()
                .setSchema(new CoreSchema())
                .setCodePointLimit(MAX_BYTES + 1)
                // One read: positions in errors are absolute, and no surrogate pair is split.
                .setBufferSize(text.length() + 1)
                // Aliases are not expanded, and the reader descends to a fixed depth.
                .setMaxAliasesForCollections(Integer.MAX_VALUE)
                .build();
        List<Node> documents = new ArrayList<>();
        try {
            new Compose(settings).composeAllFromString(text).forEach(documents::add);
        } catch (MarkedYamlEngineException e) {
            reportTabs();
            if (problems.isEmpty()) {
                reportSyntax(e);
            }
        } catch (ReaderException e) {
            problems.invalid(
                    TextFiles.lineAfter(text.substring(0, Math.max(0, text.indexOf(e.getCodePoint())))),
                    "YAML does not allow the character U+%04X; remove it".formatted(e.getCodePoint()));
        } catch (YamlEngineException e) {
            problems.invalid(Problems.NO_LINE, "invalid YAML: " + e.getMessage());
        } catch (StackOverflowError e) {
            problems.invalid(Problems.NO_LINE, "invalid YAML: the nesting is too deep");
        }
        documents.removeIf(Fields::isNull);
        return documents;
    }

    private void reportTabs() {
        for (int i = 0; i < lines.size(); i++) {
            if (indentation(lines.get(i)).contains("\t")) {
                problems.invalid(i + 1, "the indentation contains a tab; indent with spaces");
            }
        }
    }

    /** Describes characters that look like others, or returns null. The cluster compares names exactly. */
    static @Nullable String confusable(String text) {
        if (SPECIAL_SPACE.matcher(text).find()) {
            return "a no-break or other special space";
        }
        return Normalizer.isNormalized(text, Normalizer.Form.NFC) ? null : "an accent as a separate character";
    }

    private void reportSyntax(MarkedYamlEngineException error) {
        int line =
                Math.min(lines.size(), error.getProblemMark().map(Mark::getLine).orElse(-1) + 1);
        int start = error.getContextMark().map(Mark::getLine).orElse(-1) + 1;
        String context = start == 0 || start == line ? "" : " (" + error.getContext() + " from line " + start + ")";
        String problem = error.getProblem();
        if ((error.getContext() + problem).contains("alias")) {
            problem = "undefined alias; put a value that starts with * in quotes, as in '*'";
        } else if (line > 0 && lines.get(line - 1).matches("(?i).*password.*")) {
            problem = "syntax error";
        }
        problems.invalid(line, "invalid YAML: " + problem + context);
    }
}
