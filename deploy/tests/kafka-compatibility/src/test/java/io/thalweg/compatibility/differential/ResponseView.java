package io.thalweg.compatibility.differential;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Turns a response into a tree of strings that is equal for two servers that behave alike. The tree has every field of
 * the version, with these exceptions:
 *
 * <ul>
 *   <li>Error messages and documentation are omitted, because their wording is free.
 *   <li>Generated IDs, ports, wall-clock times and disk sizes are replaced with placeholders.
 *   <li>Array elements are identified by their key, as in {@code topics[orders]}, so their order is free.
 *   <li>Elements that belong to other runs are omitted.
 * </ul>
 */
final class ResponseView {
    /** The fields that identify an array element. Without any of them, its node ID or its position does. */
    private static final List<String> KEYS = List.of(
            "name",
            "topic",
            "topicName",
            "groupId",
            "transactionalId",
            "resourceName",
            "user",
            "key",
            "entityType",
            "principal",
            "operation",
            "permissionType",
            "patternType",
            "mechanism",
            "apiKey",
            "partitionIndex",
            "partition",
            "partitionId",
            "index",
            "batchIndex",
            "brokerId",
            "replicaId",
            "memberId",
            "producerId",
            "source");

    private static final Set<String> FREE_TEXT =
            Set.of("errorMessage", "acknowledgeErrorMessage", "batchIndexErrorMessage", "documentation");
    private static final Set<String> MEASURED = Set.of(
            "port",
            "logAppendTimeMs",
            "totalBytes",
            "usableBytes",
            "partitionSize",
            "transactionStartTimeMs",
            "lastFetchTimestamp",
            "lastCaughtUpTimestamp");

    private final int version;
    private final Variables variables;

    /** Only Kafka has these topics. Their IDs are numbered separately, so that they do not shift the others. */
    private final Set<Uuid> internalTopics = new HashSet<>();

    ResponseView(int version, Variables variables) {
        this.version = version;
        this.variables = variables;
    }

    ObjectNode of(ApiMessage response) {
        return struct(response, Field.ofMessage(ApiKeys.forId(response.apiKey()).name + "Response"));
    }

    private ObjectNode struct(Object struct, List<Field> fields) {
        if (struct instanceof MetadataResponseTopic topic && topic.isInternal()) {
            internalTopics.add(topic.topicId());
        }
        ObjectNode shown = JsonNodeFactory.instance.objectNode();
        for (Field field : fields) {
            if (field.versions().contains(version) && !FREE_TEXT.contains(field.name())) {
                add(shown, field, get(struct, field));
            }
        }
        return shown;
    }

    private void add(ObjectNode shown, Field field, @Nullable Object value) {
        if (value == null) {
            shown.put(field.name(), "null");
        } else if (value instanceof MemoryRecords records) {
            Batches.describe(records, shown, variables);
        } else if (value instanceof Collection<?> elements) {
            addArray(shown, field, elements);
        } else if (field.fields().isEmpty()) {
            shown.put(field.name(), primitive(field.name(), value));
        } else {
            shown.set(field.name(), struct(value, field.fields()));
        }
    }

    private void addArray(ObjectNode shown, Field field, Collection<?> elements) {
        if (field.fields().isEmpty()) {
            List<String> values = new ArrayList<>();
            elements.forEach(element -> values.add(primitive(field.name(), element)));
            shown.put(field.name(), values.stream().sorted().toList().toString());
            return;
        }
        int position = 0;
        for (Object element : elements) {
            if (variables.isOfOtherRun(names(element, field.fields()))) {
                continue;
            }
            ObjectNode entry = struct(element, field.fields());
            String key = key(entry);
            String name = field.name() + "[" + (key.isEmpty() ? Integer.toString(position) : key) + "]";
            while (shown.has(name)) {
                name += "'";
            }
            shown.set(name, entry);
            position++;
        }
    }

    /** Returns the strings of an element, with those of the entity that identifies a quota. */
    private static String names(Object element, List<Field> fields) {
        return fields.stream()
                .filter(field -> field.type().equals("string") || field.name().equals("entity"))
                .map(field -> String.valueOf(get(element, field)))
                .collect(Collectors.joining(" "));
    }

    private static String key(ObjectNode entry) {
        String key = KEYS.stream()
                .map(entry::path)
                .filter(JsonNode::isString)
                .map(JsonNode::asString)
                .collect(Collectors.joining(" "));
        return key.isEmpty() ? entry.path("nodeId").asString("") : key;
    }

    private String primitive(String name, Object value) {
        String text = value instanceof byte[] || value instanceof ByteBuffer ? printable(value) : value.toString();
        if (name.toLowerCase(Locale.ROOT).endsWith("errorcode")) {
            return Errors.forCode(Short.parseShort(text)).name();
        }
        if (text.isEmpty() || text.equals("-1") || value.equals(Uuid.ZERO_UUID)) {
            return text.isEmpty() ? "''" : text;
        }
        return switch (name) {
            case "apiKey" -> ApiKeys.forId(Short.parseShort(text)).name;
            case "topicId" -> variables.placeholder(internalTopics.contains(value) ? "internal" : "topic", text);
            case "clusterId" -> variables.placeholder("cluster", text);
            case "producerId" -> variables.placeholder("producer", text);
            case "generationId" -> variables.placeholder("generation", text);
            case "sessionId" -> text.equals("0") ? text : variables.placeholder("session", text);
            case "memberId", "leader" -> variables.placeholder("member", text);
            default -> MEASURED.contains(name) && !text.equals("0") ? "<positive>" : variables.withoutSuffix(text);
        };
    }

    private static String printable(Object bytes) {
        byte[] array = bytes instanceof ByteBuffer buffer ? Utils.toArray(buffer) : (byte[]) bytes;
        return new String(array, StandardCharsets.ISO_8859_1)
                .chars()
                .mapToObj(c -> c >= ' ' && c <= '~' ? Character.toString(c) : "%%%02x".formatted(c))
                .collect(Collectors.joining());
    }

    private static @Nullable Object get(Object struct, Field field) {
        try {
            return struct.getClass().getMethod(field.name()).invoke(struct);
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException("cannot read " + field.name(), e);
        }
    }
}
