package io.thalweg.cli.deadletter.command;

import io.thalweg.cli.deadletter.LetterId;
import io.thalweg.cli.record.FieldFormat;
import io.thalweg.cli.record.RecordFormats;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.client.api.listener.DeadLetter;
import java.nio.charset.StandardCharsets;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Dead letters for people and for programs. */
final class LetterView {
    private static final Pattern CONTROL = Pattern.compile("[\\p{Cc}&&[^\\n\\t]]");
    private static final int WIDEST_CELL = 60;

    private LetterView() {}

    static Map<String, @Nullable Object> summary(DeadLetter letter, RecordFormats formats) {
        Map<String, @Nullable Object> json = Json.object(
                "id", LetterId.of(letter.stored()).toString(),
                "failedAt", letter.failedAt().toString(),
                "group", letter.group(),
                "topic", letter.source().topic(),
                "partition", letter.source().partition(),
                "offset", letter.sourceOffset(),
                "reason", letter.reason(),
                "attempts", letter.attempts(),
                "exception", letter.exception(),
                "message", letter.message(),
                "cause", letter.cause(),
                "reference", letter.isReference());
        return withBytes(json, "key", letter.stored().key(), formats.key());
    }

    static Map<String, @Nullable Object> whole(DeadLetter letter, RecordFormats formats) {
        Map<String, @Nullable Object> json = withBytes(
                summary(letter, formats),
                "value",
                letter.stored().value(),
                letter.isReference() ? FieldFormat.TEXT : formats.value());
        json.put(
                "headers",
                letter.headers().asList().stream()
                        .map(header -> withBytes(
                                Json.object("name", header.name()), "value", header.value(), FieldFormat.TEXT))
                        .toList());
        json.put("trace", letter.trace());
        return json;
    }

    static Table table() {
        return Table.of("ID", "STATE", "FAILED", "GROUP", "FROM", "KEY", "ERROR");
    }

    static void addRow(Table table, DeadLetter letter, boolean resolved, RecordFormats formats) {
        String error =
                error(letter, letter.exception().substring(letter.exception().lastIndexOf('.') + 1));
        table.row(
                LetterId.of(letter.stored()),
                resolved ? "resolved" : "waiting",
                letter.failedAt().truncatedTo(ChronoUnit.SECONDS),
                cell(letter.group()),
                cell(letter.source() + "@" + letter.sourceOffset()),
                cell(shown(letter.stored().key(), formats.key())),
                cell(error));
    }

    static String text(DeadLetter letter, RecordFormats formats) {
        StringBuilder text = new StringBuilder();
        text.append("from      " + letter.source() + ", offset " + letter.sourceOffset() + "\n");
        text.append("group     " + letter.group() + "\n");
        text.append("failed    " + letter.failedAt() + "\n");
        text.append("reason    " + letter.reason() + "\n");
        text.append("attempts  " + letter.attempts() + "\n");
        text.append("error     " + error(letter, letter.exception()) + "\n");
        if (!letter.cause().isEmpty()) {
            text.append("cause     " + letter.cause() + "\n");
        }
        letter.headers()
                .forEach(header -> text.append(
                        "header    " + header.name() + "=" + shown(header.value(), FieldFormat.TEXT) + "\n"));
        text.append("key       " + shown(letter.stored().key(), formats.key()) + "\n");
        String value = letter.isReference()
                ? "(not stored; read the original record)"
                : shown(letter.stored().value(), formats.value());
        text.append("value     " + value + "\n");
        return printable(text + "\n" + letter.trace().stripTrailing() + "\n");
    }

    /** A letter that a broker wrote has no exception, and may have no message. */
    private static String error(DeadLetter letter, String exception) {
        if (!exception.isEmpty()) {
            return exception + ": " + letter.message();
        }
        return letter.message().isEmpty() ? letter.reason() : letter.reason() + ": " + letter.message();
    }

    /** What a record holds must not steer the terminal. */
    static String printable(String text) {
        return CONTROL.matcher(text).replaceAll("?");
    }

    private static String cell(String text) {
        String line = printable(text.replaceAll("\\s+", " "));
        return line.length() <= WIDEST_CELL ? line : line.substring(0, WIDEST_CELL - 3) + "...";
    }

    private static String shown(byte @Nullable [] bytes, FieldFormat format) {
        if (bytes == null) {
            return "-";
        }
        String text = format.format(bytes);
        return !format.isVerbatim(bytes)
                        || (isText(bytes) && !CONTROL.matcher(text).find())
                ? text
                : "base64:" + Base64.getEncoder().encodeToString(bytes);
    }

    private static Map<String, @Nullable Object> withBytes(
            Map<String, @Nullable Object> json, String name, byte @Nullable [] bytes, FieldFormat format) {
        json.put(name, bytes == null ? null : format.format(bytes));
        if (bytes != null && (!format.isVerbatim(bytes) || !isText(bytes))) {
            json.put(name + "Base64", Base64.getEncoder().encodeToString(bytes));
        }
        return json;
    }

    private static boolean isText(byte[] bytes) {
        return Arrays.equals(bytes, new String(bytes, StandardCharsets.UTF_8).getBytes(StandardCharsets.UTF_8));
    }
}
