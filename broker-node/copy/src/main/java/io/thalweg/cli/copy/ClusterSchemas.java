package io.thalweg.cli.copy;

import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaExtras;
import io.thalweg.client.api.schema.SchemaPage;
import java.util.List;
import java.util.function.Consumer;

/** The schemas of a running cluster that the user may read. */
public record ClusterSchemas(SchemaAdmin registry) implements SchemaSource {

    @Override
    public void read(Consumer<Part> parts) {
        SchemaExtras.Exported<SchemaPage> page = Workers.await(registry.exportWithExtras(""));
        if (page.content().revision() == 0) {
            return;
        }
        parts.accept(new Part(page.content().versions(), List.of(), 0, page.extras()));
        while (!page.content().nextPageToken().isEmpty()) {
            page = Workers.await(registry.exportWithExtras(page.content().nextPageToken()));
            parts.accept(new Part(page.content().versions(), List.of(), 0, page.extras()));
        }
        var subjects = Workers.await(registry.exportSubjects());
        parts.accept(new Part(List.of(), subjects.content(), page.content().highestId(), subjects.extras()));
    }

    /** Records may use a subject that is not named after their topic, so an omission can make them unreadable. */
    public void reportHiddenSubjects(Consumer<String> notes) {
        if (hasHiddenSubjects()) {
            notes.accept("the schema registry has subjects that this user may not describe, and these are omitted;"
                    + " if records use one, allow describe on the topic of that name, and run the command again");
        }
    }

    boolean hasHiddenSubjects() {
        return Workers.await(registry.exportSchemas("")).hasHiddenSubjects();
    }

    /** As {@link SchemaAdmin#revision}. */
    public long revision(boolean fresh) {
        return Workers.await(registry.revision(fresh));
    }
}
