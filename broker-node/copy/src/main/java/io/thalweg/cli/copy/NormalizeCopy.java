package io.thalweg.cli.copy;

import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.SchemaAdmin;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decides how one import changes the target's settings {@code normalize}. For one thread. */
final class NormalizeCopy {
    private final Map<String, Boolean> inSource;
    private final Map<String, Boolean> inTarget;
    private final boolean overwrites;
    private final CopyReport report;
    private final Map<String, Boolean> imported = new HashMap<>();
    private final List<String> removed = new ArrayList<>();

    NormalizeCopy(Map<String, Boolean> inSource, Map<String, Boolean> inTarget, boolean overwrites, CopyReport report) {
        this.inSource = inSource;
        this.inTarget = inTarget;
        this.overwrites = overwrites;
        this.report = report;
    }

    /** @param adopts whether the subject takes its other settings from the source */
    void add(String sourceName, String targetName, boolean adopts) {
        Boolean wanted = inSource.get(sourceName);
        if (!adopts || (!overwrites && inTarget.containsKey(targetName))) {
            if (wanted != null && !wanted.equals(inTarget.getOrDefault(targetName, false))) {
                String owner = targetName.isEmpty() ? "the registry" : "subject " + Words.printable(targetName);
                report.note("the setting 'normalize' is not copied, because " + owner
                        + " is already in use in the target; set it with `thalweg schema config --normalize " + wanted
                        + "`");
            }
        } else if (wanted != null) {
            imported.put(targetName, wanted);
        } else if (inTarget.containsKey(targetName)) {
            removed.add(targetName);
        }
    }

    /** By the names in the target. */
    Map<String, Boolean> imported() {
        return imported;
    }

    /** An import cannot unset a setting. */
    void unsetRemoved(SchemaAdmin target) {
        for (String subject : removed) {
            try {
                Workers.await(target.setNormalize(subject, null));
            } catch (ThalwegException e) {
                CopyReport.rethrowOutage(e);
                report.note("the target keeps a setting 'normalize' that the source has unset: " + e.getMessage());
            }
        }
    }
}
