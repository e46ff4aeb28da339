package io.thalweg.broker.kafka;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import io.thalweg.metadata.model.TopicId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import thalweg.shaded.kafka.common.Uuid;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.ApiMessage;
import thalweg.shaded.kafka.common.protocol.ByteBufferAccessor;
import thalweg.shaded.kafka.common.protocol.Errors;
import thalweg.shaded.kafka.common.protocol.types.BoundField;
import thalweg.shaded.kafka.common.protocol.types.Schema;
import thalweg.shaded.kafka.common.protocol.types.Struct;
import thalweg.shaded.kafka.common.protocol.types.TaggedFields;
import thalweg.shaded.kafka.common.protocol.types.Type;

/**
 * Builds a request of either protocol from its schema. One array has many distinct names and ids. Every other array has
 * one element, which names {@link #EXISTING}.
 *
 * @param array the path of the long array
 * @param colliding whether its names have equal hash codes, and likewise its ids
 */
public record LongRequests(String array, boolean colliding) {
    public static final String EXISTING = "existing";

    private static final int BITS = 14;
    private static final int SINGLE = -1;

    /** Each item would wait for the metadata log. A repeated item is rejected instead, after it has been hashed. */
    private static final String METADATA_CHANGES =
            "(DeleteTopics|CreatePartitions|AlterPartitionReassignments|\\w*AlterConfigs)/\\w+";

    /** The paths of all arrays that contain a name or an id. */
    public static List<String> arrays(ApiKeys api, short version) {
        return arrays(api.messageType.requestSchemas()[version], "");
    }

    private static List<String> arrays(Type type, String path) {
        List<String> found = new ArrayList<>();
        Type element = type.arrayElementType().orElse(type);
        if (type.isArray() && element.toString().matches(".*(STRING|UUID).*|INT64")) {
            found.add(path);
        }
        if (element instanceof Schema schema) {
            for (BoundField field : schema.fields()) {
                found.addAll(arrays(field.def.type, path + "/" + field.def.name));
            }
        }
        return found;
    }

    /** The paths of all repeated fields and maps. Distinct 32-bit numbers never collide. */
    public static List<String> arrays(Descriptor type, String path) {
        List<String> found = new ArrayList<>();
        for (FieldDescriptor field : type.getFields()) {
            if (field.isRepeated() && field.getJavaType() != FieldDescriptor.JavaType.INT) {
                found.add(path + "/" + field.getName());
            }
            if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
                found.addAll(arrays(field.getMessageType(), path + "/" + field.getName()));
            }
        }
        return found;
    }

    public ApiMessage kafka(ApiKeys api, short version) {
        var struct =
                (Struct) Objects.requireNonNull(value(api.messageType.requestSchemas()[version], api.name, "", SINGLE));
        ByteBuffer bytes = ByteBuffer.allocate(struct.sizeOf());
        struct.writeTo(bytes);
        ApiMessage request = api.messageType.newRequest();
        request.read(new ByteBufferAccessor(bytes.flip()), version);
        return request;
    }

    /** The library's own response to a request that fails as a whole. */
    public static void reject(ApiMessage request, short version) {
        ErrorAnswers.of(request, version, Errors.INVALID_REQUEST.exception());
    }

    private @Nullable Object value(Type type, String api, String path, int number) {
        if (type.isArray()) {
            int length = api.matches("Share(Fetch|Acknowledge)") ? RequestReader.MAX_SHARE_ENTRIES / 2 - 4 : 1 << BITS;
            int copies = path.equals(array) && (api + path).matches(METADATA_CHANGES) ? 2 : 1;
            return IntStream.range(0, copies)
                    .flatMap(copy -> numbers(path, number, length))
                    .mapToObj(each -> value(type.arrayElementType().orElseThrow(), api, path, each))
                    .toArray();
        }
        if (type instanceof Schema schema) {
            var struct = new Struct(schema);
            for (BoundField field : schema.fields()) {
                struct.set(field, value(field.def.type, api, path + "/" + field.def.name, number));
            }
            return struct;
        }
        return type instanceof TaggedFields ? new TreeMap<Integer, Object>() : scalar(type, api, path, number);
    }

    private @Nullable Object scalar(Type type, String api, String path, int number) {
        return switch (type.toString()) {
            case "BOOLEAN" -> path.endsWith("validate_only");
            case "INT8" -> (byte) (api.endsWith("Acls") ? 3 : path.endsWith("resource_type") ? 2 : 0);
            case "INT16" -> (short) 1;
            case "INT32" -> path.endsWith("replica_id") ? -1 : path.endsWith("session_timeout_ms") ? 10_000 : 0;
            case "INT64" -> path.equals(array) ? id(number) : 0L;
            case "FLOAT64" -> 1.0;
            case "UUID" -> new Uuid(2, id(number));
            case "BYTES", "COMPACT_BYTES" -> ByteBuffer.allocate(0);
            case "STRING", "COMPACT_STRING" -> path.equals("/group_id") ? api + array + colliding : name(number);
            case "NULLABLE_STRING", "COMPACT_NULLABLE_STRING" ->
                number != SINGLE || path.endsWith("/member_id") || path.equals("/group_id") ? name(number) : null;
            default -> null;
        };
    }

    public DynamicMessage grpc(Descriptor type) {
        return message(type, "", SINGLE);
    }

    private DynamicMessage message(Descriptor type, String parent, int number) {
        var message = DynamicMessage.newBuilder(type);
        for (FieldDescriptor field : type.getFields()) {
            String path = parent + "/" + field.getName();
            boolean needed = number != SINGLE || (array + "/").startsWith(path + "/");
            if (field.isRepeated() && needed) {
                numbers(path, number, 1 << BITS)
                        .forEach(each -> message.addRepeatedField(field, field(field, path, each)));
            } else if (!field.isRepeated()
                    && (needed || field.getName().matches("name|topic|group|transactional_id"))) {
                message.setField(field, field(field, path, number));
            }
        }
        return message.build();
    }

    private Object field(FieldDescriptor field, String path, int number) {
        return switch (field.getJavaType()) {
            case MESSAGE -> message(field.getMessageType(), path, number);
            case STRING -> name(number);
            case BYTE_STRING -> ByteString.copyFrom(new TopicId(new UUID(2, id(number))).toBytes());
            case LONG -> id(number);
            case INT -> 0;
            case ENUM -> field.getEnumType().getValues().get(1);
            default -> field.getDefaultValue();
        };
    }

    private IntStream numbers(String path, int number, int length) {
        return path.equals(array) ? IntStream.range(0, length) : IntStream.of(number);
    }

    /** "Aa" and "BB" have the same hash code. */
    private String name(int number) {
        StringBuilder name = new StringBuilder();
        for (int bit = 0; bit < BITS; bit++) {
            name.append(((number >> bit) & 1) == 0 ? "Aa" : colliding ? "BB" : "Zz");
        }
        return number == SINGLE ? EXISTING : name.toString();
    }

    /** The hash code of a long is the XOR of its halves. */
    private long id(int number) {
        return colliding ? ((long) number << Integer.SIZE) | number : number;
    }
}
