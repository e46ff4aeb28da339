package io.thalweg.serde.avro;

import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
import org.apache.avro.LogicalType;
import org.apache.avro.Resolver;
import org.apache.avro.Schema;

/**
 * Rejects a writer schema whose numbers the reader would interpret in another unit. Avro resolves only the underlying
 * types, so it reads the decimal 19.99 of scale 2 as 0.1999 at scale 4.
 */
final class LogicalTypeCheck {
    private final Set<Resolver.Action> visited = Collections.newSetFromMap(new IdentityHashMap<>());

    private LogicalTypeCheck() {}

    /** @throws IllegalArgumentException if a value that the reader uses has another logical type in the writer */
    static void require(Schema reader, Schema writer) {
        new LogicalTypeCheck().visit(Resolver.resolve(writer, reader), reader.getFullName());
    }

    /** Follows Avro's own resolution, which pairs aliased fields and the branches of unions. */
    private void visit(Resolver.Action action, String path) {
        if (action instanceof Resolver.Skip || action instanceof Resolver.ErrorAction || !visited.add(action)) {
            return;
        }
        if (action instanceof Resolver.WriterUnion union) {
            for (Resolver.Action branch : union.actions) {
                visit(branch, path);
            }
        } else if (action instanceof Resolver.ReaderUnion union) {
            visit(union.actualAction, path);
        } else if (action instanceof Resolver.Container container) {
            visit(container.elementAction, path);
        } else if (action instanceof Resolver.RecordAdjust record) {
            for (Schema.Field field : record.writer.getFields()) {
                visit(record.fieldActions[field.pos()], path + "." + field.name());
            }
        } else if (hasUnit(action.writer)
                && hasUnit(action.reader)
                && !meaning(action.writer).equals(meaning(action.reader))) {
            throw new IllegalArgumentException(path + " was written with " + meaning(action.writer)
                    + ", and would be misread with " + meaning(action.reader)
                    + "; keep the field's logical type, and add a new field for the new type");
        }
    }

    /** A plain number states no unit, so adding or removing a logical type contradicts nothing. */
    private static boolean hasUnit(Schema schema) {
        String name = schema.getProp(LogicalType.LOGICAL_TYPE_PROP);
        return name != null && !name.equals("uuid");
    }

    /** A decimal's precision changes no value. */
    private static String meaning(Schema schema) {
        String name = schema.getProp(LogicalType.LOGICAL_TYPE_PROP);
        return name.equals("decimal")
                ? "decimal scale " + Objects.requireNonNullElse(schema.getObjectProp("scale"), 0)
                : name;
    }
}
