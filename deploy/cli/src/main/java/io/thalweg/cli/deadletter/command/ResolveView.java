package io.thalweg.cli.deadletter.command;

import io.thalweg.cli.deadletter.RedeliveryCheck.Rejected;
import io.thalweg.cli.deadletter.ResolveReport;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Shows the result of {@code redeliver} or {@code discard}. */
final class ResolveView {

    private ResolveView() {}

    static Map<String, @Nullable Object> json(ResolveReport report, boolean applied) {
        List<Object> sources = new ArrayList<>();
        report.sources()
                .forEach((source, letters) ->
                        sources.add(Json.object("topic", source.topic(), "group", source.group(), "letters", letters)));
        List<Object> listed = new ArrayList<>();
        report.rejections()
                .forEach((id, why) -> listed.add(Json.object(
                        "id",
                        id.toString(),
                        "reason",
                        why.reason(),
                        "message",
                        why.message(),
                        "remedy",
                        why.remedy())));
        return Json.object(
                "applied",
                applied,
                "letters",
                report.letters(),
                "sources",
                sources,
                "rejected",
                report.rejected(),
                "rejections",
                listed);
    }

    static String text(ResolveReport report) {
        Table table = Table.of("TOPIC", "GROUP", "LETTERS");
        report.sources().forEach((source, letters) -> table.row(source.topic(), source.group(), letters));
        StringBuilder text = new StringBuilder(table.text());
        report.rejections().forEach((id, why) -> text.append(id + " cannot be redelivered: " + why.message() + "\n"));
        if (report.rejected() > report.rejections().size()) {
            text.append((report.rejected() - report.rejections().size()) + " more cannot be redelivered\n");
        }
        return LetterView.printable(text.toString());
    }

    /** Fails the command with the first rejection, if there is one. */
    static void requireNoRejection(ResolveReport report) {
        report.rejections().entrySet().stream().findFirst().ifPresent(first -> {
            Rejected why = first.getValue();
            String others = report.rejected() == 1 ? "" : " (and " + (report.rejected() - 1) + " more)";
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    why.reason(),
                    LetterView.printable(
                            "dead letter " + first.getKey() + others + " was not redelivered: " + why.message()),
                    why.remedy());
        });
    }
}
