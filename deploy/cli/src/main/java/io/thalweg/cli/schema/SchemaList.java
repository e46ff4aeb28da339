package io.thalweg.cli.schema;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg schema list}. */
@Command(name = "list", description = "List the subjects, or the versions of one subject.")
final class SchemaList implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = "list the versions of this subject")
    private @Nullable String subject;

    @Option(names = "--deleted", description = "include soft-deleted versions, and subjects without versions")
    private boolean deleted;

    SchemaList(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("schema-list")) {
            if (subject == null) {
                printSubjects(cluster.await(client.schemas().subjects("", deleted)));
            } else {
                printVersions(cluster.await(client.schemas().versions(subject, deleted)));
            }
        }
        return 0;
    }

    private void printSubjects(List<SubjectSummary> subjects) {
        Table table = Table.of("SUBJECT", "TYPE", "VERSIONS", "LATEST", "ID", "COMPATIBILITY", "MODE");
        List<Object> json = new ArrayList<>();
        for (SubjectSummary each : subjects) {
            Integer version = each.versions() == 0 ? null : each.latestVersion();
            Integer id = each.versions() == 0 ? null : each.latestId();
            table.row(each.subject(), each.type(), each.versions(), version, id, each.compatibility(), each.mode());
            json.add(Json.object(
                    "subject",
                    each.subject(),
                    "type",
                    each.type(),
                    "versions",
                    each.versions(),
                    "latestVersion",
                    version,
                    "latestId",
                    id,
                    "compatibility",
                    each.compatibility(),
                    "mode",
                    each.mode()));
        }
        output.print(terminal, () -> json, table::text);
    }

    private void printVersions(List<SchemaVersion> versions) {
        Table table = Table.of("VERSION", "ID", "TYPE", "DELETED");
        versions.forEach(
                each -> table.row(each.version(), each.id(), each.schema().type(), Words.yesOrNo(each.deleted())));
        output.print(terminal, () -> versions.stream().map(SchemaView::json).toList(), table::text);
    }
}
