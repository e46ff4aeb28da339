package io.thalweg.cli.copy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaConfig;
import io.thalweg.client.api.schema.SchemaPage;
import io.thalweg.client.api.schema.SubjectSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The schemas of a running cluster that the user may read. A release without a registry has none. */
public record ClusterSchemas(SchemaAdmin registry) implements SchemaSource {

    @Override
    public void read(Consumer<Part> parts) {
        SchemaPage page;
        try {
            page = Workers.await(registry.exportSchemas(""));
        } catch (ThalwegException e) {
            rethrowUnlessUnsupported(e);
            return;
        }
        if (page.revision() == 0) {
            return;
        }
        parts.accept(new Part(page.versions(), List.of(), 0));
        while (!page.nextPageToken().isEmpty()) {
            page = Workers.await(registry.exportSchemas(page.nextPageToken()));
            parts.accept(new Part(page.versions(), List.of(), 0));
        }
        parts.accept(new Part(List.of(), subjects(), page.highestId()));
    }

    /** Returns all subjects, and the global settings. */
    List<SubjectSummary> subjects() {
        List<SubjectSummary> subjects = new ArrayList<>(Workers.await(registry.subjects("", true)));
        SchemaConfig global = Workers.await(registry.config(SchemaAdmin.GLOBAL));
        subjects.add(SubjectSummary.forImport(SchemaAdmin.GLOBAL, global.compatibility(), global.mode(), 0));
        return subjects;
    }

    /** Records may use a subject that is not named after their topic, so an omission can make them unreadable. */
    public void reportHiddenSubjects(Consumer<String> notes) {
        if (hasHiddenSubjects()) {
            notes.accept("the schema registry has subjects that this user may not describe, and these are omitted;"
                    + " if records use one, allow describe on the topic of that name, and run the command again");
        }
    }

    boolean hasHiddenSubjects() {
        try {
            return Workers.await(registry.exportSchemas("")).hasHiddenSubjects();
        } catch (ThalwegException e) {
            rethrowUnlessUnsupported(e);
            return false;
        }
    }

    /** As {@link SchemaAdmin#revision}. */
    public long revision(boolean fresh) {
        try {
            return Workers.await(registry.revision(fresh));
        } catch (ThalwegException e) {
            rethrowUnlessUnsupported(e);
            return 0;
        }
    }

    static void rethrowUnlessUnsupported(ThalwegException failure) {
        if (failure.reason() != ErrorReason.FEATURE_LEVEL_UNSUPPORTED) {
            throw failure;
        }
    }
}
