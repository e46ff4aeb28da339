package io.thalweg.metadata.model.schema;

/**
 * One version of a subject.
 *
 * @param deleted whether it is soft-deleted
 * @param sequence unique, and higher than that of every earlier version of any subject
 */
public record SubjectVersion(String subject, int number, int id, boolean deleted, long sequence) {
    public SubjectVersion asDeleted() {
        return new SubjectVersion(subject, number, id, true, sequence);
    }

    /** For messages. */
    public String describe() {
        return "version " + number + " of subject '" + subject + "'";
    }
}
