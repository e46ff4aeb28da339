package io.thalweg.metadata.model.schema;

/**
 * A resolved reference to another schema.
 *
 * @param name the name that the referencing text uses
 */
public record SchemaLink(String name, String subject, int version, int id) {
    public boolean pointsTo(SubjectVersion target) {
        return version == target.number() && subject.equals(target.subject());
    }
}
