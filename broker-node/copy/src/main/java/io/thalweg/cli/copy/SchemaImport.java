package io.thalweg.cli.copy;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaExtras;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Divides an import into requests, each of which is atomic. The global settings and the highest id are in the first
 * request, and a subject's settings are in the request with its first version. An interrupted import therefore leaves
 * no subject without its settings, and no id that the target could assign to another schema.
 */
final class SchemaImport {

    // The broker accepts more, but it parses all schemas of a request within one time limit.
    private static final int MAX_ENTRIES = 200;
    private static final int MAX_BYTES = 256 << 10;
    private static final int ENTRY_OVERHEAD_BYTES = 64;

    private final SchemaAdmin target;
    private final Map<String, SubjectSummary> unsentSettings;
    private final int highestId;
    private final SchemaExtras extras;
    private final boolean undelete;
    private final CopyReport report;
    private final List<SchemaVersion> versions = new ArrayList<>();
    private final List<SubjectSummary> subjects = new ArrayList<>();
    private int bytes;

    SchemaImport(
            SchemaAdmin target,
            Map<String, SubjectSummary> settings,
            int highestId,
            SchemaExtras extras,
            boolean undelete,
            CopyReport report) {
        this.extras = extras;
        this.undelete = undelete;
        this.report = report;
        this.target = target;
        this.unsentSettings = new HashMap<>(settings);
        this.highestId = highestId;
        addSettings(SchemaAdmin.GLOBAL);
    }

    void add(SchemaVersion version) {
        reserve(2 * size(version.subject())
                + size(version.schema().text())
                + version.schema().references().stream()
                        .mapToInt(reference -> size(reference.name() + reference.subject()))
                        .sum());
        versions.add(version);
        addSettings(version.subject());
    }

    void finish() {
        for (String subject : List.copyOf(unsentSettings.keySet())) {
            reserve(size(subject));
            addSettings(subject);
        }
        send();
    }

    private void addSettings(String subject) {
        SubjectSummary settings = unsentSettings.remove(subject);
        if (settings != null) {
            subjects.add(settings);
        }
    }

    private void reserve(int more) {
        if (bytes > 0 && (bytes + more > MAX_BYTES || Math.max(versions.size(), subjects.size()) >= MAX_ENTRIES)) {
            send();
        }
        bytes += more;
    }

    private void send() {
        Workers.await(target.importSchemas(List.copyOf(versions), List.copyOf(subjects), highestId, extras, undelete))
                .warnings()
                .forEach(warning -> report.note(Words.printable(warning)));
        versions.clear();
        subjects.clear();
        bytes = 0;
    }

    private static int size(String text) {
        return ENTRY_OVERHEAD_BYTES + text.getBytes(UTF_8).length;
    }
}
