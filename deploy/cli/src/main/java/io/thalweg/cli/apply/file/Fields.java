package io.thalweg.cli.apply.file;

import io.thalweg.metadata.model.NearestName;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * The keys and values of one YAML mapping. A getter reports an invalid value and returns null, as for an absent key,
 * so that reading continues. Scalars are read as the text that was written: the name {@code 007} is not a number.
 */
final class Fields {
    /** Typographic quotes and invisible characters, which come with text that was copied from a document. */
    private static final Pattern PASTED = Pattern.compile("[\\p{Pi}\\p{Pf}\\x{201E}\\h\\p{Cf}].*|.*[\\h\\p{Cf}]");

    private final Node node;
    private final Problems problems;
    private final Map<String, NodeTuple> entries = new LinkedHashMap<>();
    private boolean misspelled;

    private Fields(Node node, Problems problems) {
        this.node = node;
        this.problems = problems;
    }

    /**
     * Reads a mapping, and reports its unknown and duplicate keys.
     *
     * @param known the valid keys, or empty to accept any key
     */
    static Fields of(Node node, List<String> known, Problems problems) {
        var fields = new Fields(node, problems);
        if (node instanceof MappingNode mapping) {
            mapping.getValue().forEach(entry -> fields.add(entry, known));
        } else {
            fields.misspelled = true;
            problems.invalid(
                    line(node),
                    "expected `key: value` pairs"
                            + (known.isEmpty() ? "" : " with the keys " + String.join(", ", known)));
        }
        return fields;
    }

    private void add(NodeTuple entry, List<String> known) {
        int line = line(entry.getKeyNode());
        String key = entry.getKeyNode() instanceof ScalarNode scalar ? scalar.getValue() : "";
        if (known.isEmpty() || known.contains(key)) {
            NodeTuple first = entries.putIfAbsent(key, entry);
            if (first != null) {
                problems.invalid(line, "duplicate key '" + key + "'; the first is on line " + line(first.getKeyNode()));
            }
            return;
        }
        misspelled = true;
        if (key.matches("(?is)password\\b.*")) {
            problems.invalid(line, "the file must not contain passwords; use passwordFile or passwordEnv");
        } else {
            // Without a space after the colon, the value is part of the key.
            String name = key.replaceFirst("(?s)([:=]).*", "$1...");
            problems.invalid(line, "unknown key '" + name + "'; did you mean '" + nearest(name, known) + "'?");
        }
    }

    private static String nearest(String key, List<String> known) {
        return known.contains("replicas") && key.toLowerCase(Locale.ROOT).startsWith("replication")
                ? "replicas"
                : NearestName.of(key.toLowerCase(Locale.ROOT), known);
    }

    static int line(Node node) {
        return node.getStartMark().map(mark -> mark.getLine() + 1).orElse(Problems.NO_LINE);
    }

    static boolean isNull(Node node) {
        return node.getTag().equals(Tag.NULL);
    }

    int line() {
        return line(node);
    }

    int line(String key) {
        NodeTuple entry = entries.get(key);
        return entry == null ? line() : line(entry.getKeyNode());
    }

    Set<String> keys() {
        return entries.keySet();
    }

    void invalid(String key, String message) {
        problems.invalid(line(key), message);
    }

    /** Reports a missing key, unless an unknown key, which is probably that one, has been reported. */
    void missing(String description) {
        if (!misspelled) {
            problems.invalid(line(), "the entry needs " + description);
        }
    }

    /** Returns the value, or null if the key is absent or has no value. */
    @Nullable
    Node node(String key) {
        NodeTuple entry = entries.get(key);
        return entry == null || isNull(entry.getValueNode()) ? null : entry.getValueNode();
    }

    @Nullable
    String required(String key) {
        if (!entries.containsKey(key)) {
            missing("the key '" + key + "'");
        }
        return text(key);
    }

    @Nullable
    String text(String key) {
        NodeTuple entry = entries.get(key);
        return entry == null ? null : scalar(key, entry.getValueNode());
    }

    /** Returns the elements of a list, or a single value as a list. */
    List<String> texts(String key) {
        if (node(key) instanceof SequenceNode list) {
            if (list.getValue().isEmpty()) {
                invalid(key, "'" + key + "' has an empty list");
            }
            return list.getValue().stream()
                    .map(element -> scalar(key, element))
                    .filter(Objects::nonNull)
                    .toList();
        }
        String text = text(key);
        return text == null ? List.of() : List.of(text);
    }

    private @Nullable String scalar(String key, Node value) {
        if (!(value instanceof ScalarNode scalar)) {
            invalid(key, "'" + key + "' must be a single value, not a list or a mapping");
        } else if (isNull(scalar)) {
            invalid(key, "'" + key + "' has no value");
        } else if (scalar.getTag().equals(Tag.ENV_TAG)) {
            invalid(key, "'" + key + "' refers to a variable, but variables are not expanded");
        } else if (!scalar.getTag().getValue().startsWith(Tag.PREFIX)) {
            invalid(key, "'" + key + "' has a YAML tag, which is not supported");
        } else if (scalar.isPlain() && PASTED.matcher(scalar.getValue()).matches()) {
            invalid(key, "'" + key + "' has typographic quotes or an invisible character; retype the value");
        } else {
            return scalar.getValue();
        }
        return null;
    }

    /** Converts a value. The parser throws {@code IllegalArgumentException} with the message to report. */
    <T> @Nullable T parsed(String key, Function<String, T> parser) {
        String text = text(key);
        try {
            return text == null ? null : parser.apply(text);
        } catch (IllegalArgumentException e) {
            invalid(key, key + ": " + e.getMessage());
            return null;
        }
    }

    @Nullable
    Boolean bool(String key) {
        return parsed(key, text -> switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "yes", "on" -> true;
            case "false", "no", "off" -> false;
            default -> throw new IllegalArgumentException("expected true or false, not '" + text + "'");
        });
    }

    /** Returns a number from 1 to {@code max}, or 0 if there is none. */
    int count(String key, int max) {
        Integer count = parsed(key, text -> {
            int number = text.matches("\\d{1,9}") ? Integer.parseInt(text) : 0;
            if (number < 1 || number > max) {
                throw new IllegalArgumentException("expected a number from 1 to " + max + ", not '" + text + "'");
            }
            return number;
        });
        return count == null ? 0 : count;
    }
}
