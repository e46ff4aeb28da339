package io.thalweg.cli.backup.command;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.backup.CutCoverage;
import io.thalweg.cli.backup.CutId;
import io.thalweg.cli.backup.Manifest;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Amount;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.copy.LogName;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** Backups as a table and as JSON. It keeps no manifest, as each may be large. */
final class BackupView {

    private final Table table = Table.of("ID", "STATE", "TOPICS", "GROUPS", "ACCESS", "SIZE", "NEW");
    private final List<Object> json = new ArrayList<>();

    static void print(Terminal terminal, OutputOptions output, Manifest manifest, String state) {
        print(terminal, output, manifest, state, manifest.bytes(), CutCoverage.COMPLETE);
    }

    /** @param bytes the size to show, which may include the segments of a tier */
    static void print(
            Terminal terminal,
            OutputOptions output,
            Manifest manifest,
            String state,
            long bytes,
            CutCoverage coverage) {
        var view = new BackupView();
        view.add(manifest, state, bytes, coverage);
        output.print(terminal, () -> view.json.get(0), view.table::text);
    }

    void add(Manifest manifest, String state) {
        add(manifest, state, manifest.bytes(), CutCoverage.COMPLETE);
    }

    void add(Manifest manifest, String state, long bytes, CutCoverage coverage) {
        boolean access = manifest.access() != null;
        table.row(
                label(manifest),
                state
                        + (manifest.reducedAt() == null ? "" : " (last copies only)")
                        + (manifest.needsTier() ? " (needs the tier)" : ""),
                manifest.topics().size(),
                manifest.groupCount(),
                Words.yesOrNo(access),
                Amount.bytes(bytes),
                Amount.bytes(manifest.newBytes()));
        json.add(Json.object(
                "id",
                manifest.id(),
                "state",
                state,
                "clusterId",
                manifest.clusterId(),
                "began",
                Words.time(manifest.began()),
                "topics",
                manifest.topicNames(),
                "groups",
                manifest.groupCount(),
                "access",
                access,
                "bytes",
                bytes,
                "newBytes",
                manifest.newBytes(),
                "needsTier",
                manifest.needsTier(),
                "behind",
                manifest.logs().stream()
                        .map(Manifest.Log::name)
                        .filter(coverage.behind()::containsKey)
                        .map(log -> behind(log, requireNonNull(coverage.behind().get(log))))
                        .toList()));
    }

    private static Object behind(LogName log, Instant time) {
        return Json.object(
                "topic",
                log.partition().topic(),
                "partition",
                log.partition().partition(),
                "time",
                time.equals(Instant.EPOCH) ? null : time.toString());
    }

    /** The id of a cut is too long for a table, and --as-of selects a cut by its time. */
    static String label(Manifest manifest) {
        return CutId.parse(manifest.id()).map(cut -> "cut of " + cut.time()).orElse(manifest.id());
    }

    void addUnreadable(String id) {
        table.row(id, "damaged", null, null, null, null, null);
        json.add(Json.object("id", id, "state", "damaged"));
    }

    void printAll(Terminal terminal, OutputOptions output) {
        output.print(terminal, () -> json, table::text);
    }
}
