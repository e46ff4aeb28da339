package io.thalweg.serde.avro;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.zip.CRC32;
import org.apache.avro.LogicalType;
import org.apache.avro.Resolver;
import org.apache.avro.Schema;

/**
 * Rejects a writer schema whose numbers the reader would interpret in another unit. Avro resolves only the underlying
 * types, so it reads the decimal 19.99 of scale 2 as 0.1999 at scale 4.
 */
final class LogicalTypeCheck {
    static final int UNITS_BYTES = Integer.BYTES;

    private final Set<Resolver.Action> visited = Collections.newSetFromMap(new IdentityHashMap<>());

    private LogicalTypeCheck() {}

    /** @throws IllegalArgumentException if a value that the reader uses has another logical type in the writer */
    static void require(Schema reader, Schema writer) {
        new LogicalTypeCheck().visit(Resolver.resolve(writer, reader), reader.getFullName());
    }

    /**
     * Returns a checksum of the units of a schema's numbers and of their positions, which Avro's fingerprint omits.
     * Empty if it has none. Values store this checksum, so its definition must not change.
     */
    static byte[] unitsOf(Schema schema) {
        List<String> units = new ArrayList<>();
        listUnits(schema, new HashSet<>(), units);
        if (units.stream().allMatch(String::isEmpty)) {
            return new byte[0];
        }
        var checksum = new CRC32();
        checksum.update(String.join(",", units).getBytes(StandardCharsets.UTF_8));
        return ByteBuffer.allocate(UNITS_BYTES)
                .putInt((int) checksum.getValue())
                .array();
    }

    private static void listUnits(Schema schema, Set<String> records, List<String> units) {
        switch (schema.getType()) {
            case RECORD -> {
                if (records.add(schema.getFullName())) {
                    schema.getFields().forEach(field -> listUnits(field.schema(), records, units));
                }
            }
            case UNION -> schema.getTypes().forEach(branch -> listUnits(branch, records, units));
            case ARRAY -> listUnits(schema.getElementType(), records, units);
            case MAP -> listUnits(schema.getValueType(), records, units);
            default -> units.add(hasUnit(schema) ? meaning(schema) : "");
        }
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
