package io.thalweg.broker.schema.avro;

import com.fasterxml.jackson.databind.JsonNode;
import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.Incompatibility;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.avro.AvroRuntimeException;
import org.apache.avro.LogicalType;
import org.apache.avro.LogicalTypes;
import org.apache.avro.Schema;
import org.apache.avro.Schema.Field;
import org.apache.avro.SchemaCompatibility;
import org.apache.avro.util.internal.Accessor;
import org.jspecify.annotations.Nullable;

/**
 * Checks that one Avro schema can read the data of another.
 *
 * <p>Avro's {@link SchemaCompatibility} decides on names, aliases, promotions and sizes, but this class descends
 * into the containers. The library's own descent cannot be stopped, ignores logical types, does not name a field
 * within a union, and lists a problem once for each path to it, which can take exponential memory.
 */
final class AvroComparison {

    private static final Set<Schema.Type> CONTAINERS =
            Set.of(Schema.Type.RECORD, Schema.Type.ARRAY, Schema.Type.MAP, Schema.Type.UNION);
    private static final Set<Schema.Type> NAMED = Set.of(Schema.Type.RECORD, Schema.Type.ENUM, Schema.Type.FIXED);

    private final Deadline deadline;
    private final Set<List<String>> comparedNames = new HashSet<>();
    private final Deque<String> path = new ArrayDeque<>();
    private final List<Incompatibility> problems = new ArrayList<>();

    private AvroComparison(Deadline deadline) {
        this.deadline = deadline;
    }

    static List<Incompatibility> problems(Schema reader, Schema writer, Deadline deadline) {
        AvroComparison comparison = new AvroComparison(deadline);
        comparison.descend(NAMED.contains(reader.getType()) ? reader.getName() : "$", reader, writer);
        return comparison.problems;
    }

    private void descend(String step, Schema reader, Schema writer) {
        path.addLast(step);
        compare(reader, writer);
        path.removeLast();
    }

    private void compare(Schema reader, Schema writer) {
        deadline.check();
        if (problems.size() >= ParsedSchema.MAX_PROBLEMS) {
            return;
        }
        if (writer.isUnion()) {
            writer.getTypes().forEach(branch -> compare(reader, branch));
        } else if (reader.isUnion()) {
            compareWithBranch(reader, writer);
        } else if (!matches(reader, writer)) {
            String remedy = reader.getType() == writer.getType() ? "; add the writer's name to \"aliases\"" : "";
            report("the reader's type %s cannot read the writer's type %s%s"
                    .formatted(reader.getFullName(), writer.getFullName(), remedy));
        } else if (isNewPair(reader, writer)) {
            switch (reader.getType()) {
                case RECORD -> reader.getFields().forEach(field -> compareField(field, writer));
                case ARRAY -> descend("[]", reader.getElementType(), writer.getElementType());
                case MAP -> descend(".*", reader.getValueType(), writer.getValueType());
                case ENUM -> compareEnums(reader, writer);
                default -> compareScalars(reader, writer);
            }
        }
    }

    private boolean isNewPair(Schema reader, Schema writer) {
        if (comparedNames.size() > ParsedSchema.MAX_COMPARED_PAIRS) {
            throw SchemaException.tooComplex();
        }
        return !NAMED.contains(reader.getType())
                || comparedNames.add(List.of(reader.getFullName(), writer.getFullName()));
    }

    /** Chooses the branch as a decoder does: the same full name, then an alias, then the first match. */
    private void compareWithBranch(Schema union, Schema writer) {
        Integer sameName = union.getIndexNamed(writer.getFullName());
        if (sameName != null) {
            compare(union.getTypes().get(sameName), writer);
            return;
        }
        Stream.<Predicate<Schema>>of(
                        branch -> NAMED.contains(branch.getType())
                                && branch.getAliases().contains(writer.getFullName()),
                        branch -> matches(branch, writer))
                .flatMap(rule -> union.getTypes().stream().filter(rule))
                .findFirst()
                .ifPresentOrElse(
                        branch -> compare(branch, writer),
                        () -> report("the reader's union lacks the writer's type " + writer.getFullName()));
    }

    /** Whether a decoder would try to read one type as the other, regardless of their contents. */
    private static boolean matches(Schema reader, Schema writer) {
        if (reader.getType() == writer.getType()) {
            return !NAMED.contains(reader.getType()) || SchemaCompatibility.schemaNameEquals(reader, writer);
        }
        return isPrimitive(reader)
                && isPrimitive(writer)
                && askAvro(reader, writer).isEmpty();
    }

    private static boolean isPrimitive(Schema schema) {
        return !CONTAINERS.contains(schema.getType()) && !NAMED.contains(schema.getType());
    }

    private static List<SchemaCompatibility.Incompatibility> askAvro(Schema reader, Schema writer) {
        return SchemaCompatibility.checkReaderWriterCompatibility(reader, writer)
                .getResult()
                .getIncompatibilities();
    }

    private void compareField(Field field, Schema writer) {
        deadline.check();
        path.addLast("." + field.name());
        try {
            Field written = SchemaCompatibility.lookupWriterField(writer, field);
            if (written != null) {
                compare(field.schema(), written.schema());
            } else if (!field.hasDefaultValue()) {
                report("the writer lacks this field, and the reader has no default for it");
            } else if (!isValid(field.schema(), Accessor.defaultValue(field))) {
                report("the writer lacks this field, and the reader's default does not have the field's type");
            }
        } catch (AvroRuntimeException ambiguous) {
            report("the field's name and aliases match several fields of the writer; remove an alias");
        }
        path.removeLast();
    }

    private boolean isValid(Schema type, @Nullable JsonNode value) {
        deadline.check();
        if (value == null) {
            return false;
        }
        return switch (type.getType()) {
            case UNION -> type.getTypes().stream().anyMatch(branch -> isValid(branch, value));
            case ARRAY -> value.isArray() && value.valueStream().allMatch(item -> isValid(type.getElementType(), item));
            case MAP -> value.isObject() && value.valueStream().allMatch(item -> isValid(type.getValueType(), item));
            case RECORD -> value.isObject() && type.getFields().stream().allMatch(field -> isValidIn(value, field));
            case ENUM -> value.isTextual() && type.hasEnumSymbol(value.textValue());
            default -> type.isValidDefault(value);
        };
    }

    private boolean isValidIn(JsonNode record, Field field) {
        return isValid(
                field.schema(), record.has(field.name()) ? record.get(field.name()) : Accessor.defaultValue(field));
    }

    /** The library's check of the symbols takes quadratic time. */
    private void compareEnums(Schema reader, Schema writer) {
        List<String> missing = writer.getEnumSymbols().stream()
                .filter(symbol -> !reader.hasEnumSymbol(symbol))
                .toList();
        if (!missing.isEmpty() && reader.getEnumDefault() == null) {
            report("the reader's enum lacks the symbols " + missing + ", and has no default");
        }
    }

    private void compareScalars(Schema reader, Schema writer) {
        if (reader.getType() == Schema.Type.FIXED && !askAvro(reader, writer).isEmpty()) {
            report("the reader's size is " + reader.getFixedSize() + ", the writer's " + writer.getFixedSize());
        }
        LogicalType read = reader.getLogicalType();
        LogicalType written = writer.getLogicalType();
        if (read != null && written != null && !keepsMeaning(read, written)) {
            report("the reader would misread the writer's %s as %s; add a new field instead"
                    .formatted(describe(written), describe(read)));
        } else if (isDecimal(reader) && isDecimal(writer) && !scale(reader).equals(scale(writer))) {
            // Avro ignores an invalid decimal, but other libraries still apply its scale.
            report("the reader's decimal has the scale %s, but the writer's has %s; add a new field instead"
                    .formatted(scale(reader), scale(writer)));
        } else if (isDecimal(reader) && read == null && written instanceof LogicalTypes.Decimal) {
            report("the reader's decimal is invalid: its precision and scale must be numbers, and fit its size");
        }
    }

    private static boolean isDecimal(Schema schema) {
        return "decimal".equals(schema.getProp(LogicalType.LOGICAL_TYPE_PROP));
    }

    private static String scale(Schema decimal) {
        return Objects.toString(decimal.getObjectProp("scale"), "0");
    }

    private static boolean keepsMeaning(LogicalType reader, LogicalType writer) {
        if (reader instanceof LogicalTypes.Decimal read && writer instanceof LogicalTypes.Decimal written) {
            return read.getScale() == written.getScale() && read.getPrecision() >= written.getPrecision();
        }
        return reader.getName().equals(writer.getName());
    }

    private static String describe(LogicalType type) {
        return type instanceof LogicalTypes.Decimal decimal
                ? "decimal (precision %d, scale %d)".formatted(decimal.getPrecision(), decimal.getScale())
                : type.getName();
    }

    private void report(String reason) {
        if (problems.size() < ParsedSchema.MAX_PROBLEMS) {
            problems.add(new Incompatibility(String.join("", path), reason));
        }
    }
}
