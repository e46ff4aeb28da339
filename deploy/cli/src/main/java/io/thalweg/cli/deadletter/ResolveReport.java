package io.thalweg.cli.deadletter;

import io.thalweg.cli.deadletter.RedeliveryCheck.Rejected;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.client.api.listener.DeadLetter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The letters that one pass of {@code redeliver} or {@code discard} resolves, and those that it leaves waiting. */
public final class ResolveReport {
    private static final int MAX_LISTED_REJECTIONS = 100;

    private final Map<Source, Long> resolved = new LinkedHashMap<>();
    private final Map<LetterId, Rejected> rejections = new LinkedHashMap<>();
    private long rejected;

    /** The topic and the group in which records failed. */
    public record Source(String topic, String group) {}

    void resolve(DeadLetter letter) {
        resolved.merge(new Source(letter.source().topic(), letter.group()), 1L, Long::sum);
    }

    void reject(DeadLetter letter, Rejected why) {
        if (rejected++ < MAX_LISTED_REJECTIONS) {
            rejections.put(LetterId.of(letter.stored()), why);
        }
    }

    /** Returns the number of resolved letters of each source. */
    public Map<Source, Long> sources() {
        return Collections.unmodifiableMap(resolved);
    }

    /** Returns the first rejections; {@link #rejected} counts all. */
    public Map<LetterId, Rejected> rejections() {
        return Collections.unmodifiableMap(rejections);
    }

    public long rejected() {
        return rejected;
    }

    public long letters() {
        return resolved.values().stream().mapToLong(Long::longValue).sum();
    }

    Map<String, @Nullable Object> json(boolean applied) {
        List<Object> sources = new ArrayList<>();
        resolved.forEach((source, letters) ->
                sources.add(Json.object("topic", source.topic(), "group", source.group(), "letters", letters)));
        List<Object> listed = new ArrayList<>();
        rejections.forEach((id, why) -> listed.add(Json.object(
                "id", id.toString(), "reason", why.reason(), "message", why.message(), "remedy", why.remedy())));
        return Json.object(
                "applied",
                applied,
                "letters",
                letters(),
                "sources",
                sources,
                "rejected",
                rejected,
                "rejections",
                listed);
    }

    String text() {
        Table table = Table.of("TOPIC", "GROUP", "LETTERS");
        resolved.forEach((source, letters) -> table.row(source.topic(), source.group(), letters));
        StringBuilder text = new StringBuilder(table.text());
        rejections.forEach((id, why) -> text.append(id + " cannot be redelivered: " + why.message() + "\n"));
        if (rejected > rejections.size()) {
            text.append((rejected - rejections.size()) + " more cannot be redelivered\n");
        }
        return LetterView.printable(text.toString());
    }

    /** Fails the command with the first rejection, if there is one. */
    void requireNoRejection() {
        rejections.entrySet().stream().findFirst().ifPresent(first -> {
            Rejected why = first.getValue();
            String others = rejected == 1 ? "" : " (and " + (rejected - 1) + " more)";
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    why.reason(),
                    LetterView.printable(
                            "dead letter " + first.getKey() + others + " was not redelivered: " + why.message()),
                    why.remedy());
        });
    }
}
