package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.SchemaError;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.Subject;

/** Rejections that both the state machine and a proposer give. */
public final class SchemaRejections {
    private SchemaRejections() {}

    public static CommandReply.Rejected wrongMode(SchemaImage image, String subject) {
        boolean own = !subject.equals(Subject.GLOBAL)
                && image.subject(subject).config().mode() != null;
        SchemaConfig.Mode mode = image.mode(subject);
        return SchemaError.NOT_PERMITTED.rejection((own ? "Subject '" + subject + "'" : "The schema registry")
                + " is in the mode " + mode + ". This change needs the mode READWRITE"
                + (mode == SchemaConfig.Mode.IMPORT ? "; finish the import or the mirror's cutover first." : "."));
    }
}
