package io.thalweg.broker.schema.format;

/**
 * One reason why a reader cannot read a writer's data.
 *
 * @param field the path of the field, such as {@code Employee.address.city}
 * @param reason the cause and, if there is one, the remedy. It says "reader" and "writer", not "old" and "new",
 *     because a check runs in either direction.
 */
public record Incompatibility(String field, String reason) {

    public Incompatibility {
        field = SchemaException.abbreviate(field);
        reason = SchemaException.abbreviate(reason);
    }

    @Override
    public String toString() {
        return field + ": " + reason;
    }
}
