package io.thalweg.broker.schema.json;

import io.thalweg.broker.schema.format.Deadline;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/** One test of whether two JSON Schemas have the same constraints. It follows references, and ignores annotations. */
final class JsonEquality {

    private final JsonReferences readers;
    private final JsonReferences writers;
    private final Deadline deadline;
    private final Set<NodePair> seen = new HashSet<>();
    private final Deque<NodePair> pending = new ArrayDeque<>();

    JsonEquality(JsonReferences readers, JsonReferences writers, Deadline deadline) {
        this.readers = readers;
        this.writers = writers;
        this.deadline = deadline;
    }

    boolean ofSchemas(JsonNode reader, JsonNode writer) {
        return sameLevel(reader, writer) && samePending();
    }

    boolean ofKeyword(String keyword, JsonNode reader, JsonNode writer) {
        return sameKeyword(keyword, reader.path(keyword), writer.path(keyword)) && samePending();
    }

    private boolean samePending() {
        while (!pending.isEmpty()) {
            NodePair pair = pending.remove();
            if (!sameLevel(pair.reader(), pair.writer())) {
                return false;
            }
        }
        return true;
    }

    private boolean sameLevel(JsonNode reader, JsonNode writer) {
        deadline.check();
        if (!reader.isObject() || !writer.isObject()) {
            return reader.equals(writer);
        }
        JsonNode readerTarget = readers.target(reader);
        JsonNode writerTarget = writers.target(writer);
        if (readerTarget != null && writerTarget != null) {
            expect(readerTarget, writerTarget);
        }
        Set<String> keywords = Keywords.constraintsOf(reader);
        return (readerTarget == null) == (writerTarget == null)
                && keywords.equals(Keywords.constraintsOf(writer))
                && keywords.stream().allMatch(name -> sameKeyword(name, reader.get(name), writer.get(name)));
    }

    private boolean sameKeyword(String keyword, JsonNode read, JsonNode written) {
        if (read.getNodeType() != written.getNodeType()) {
            return false;
        }
        if (Keywords.WITH_NAMED_SCHEMAS.contains(keyword)) {
            read.properties().forEach(member -> expect(member.getValue(), written.path(member.getKey())));
        } else if (!Keywords.WITH_SCHEMAS.contains(keyword)) {
            return read.equals(written) || ValueRules.canonical(read).equals(ValueRules.canonical(written));
        } else if (read.isArray()) {
            for (int index = 0; index < read.size(); index++) {
                expect(read.get(index), written.path(index));
            }
        } else {
            expect(read, written);
            return true;
        }
        return read.size() == written.size();
    }

    private void expect(JsonNode reader, JsonNode writer) {
        if (seen.size() > ParsedSchema.MAX_COMPARED_PAIRS) {
            throw SchemaException.tooComplex();
        }
        NodePair pair = new NodePair(reader, writer);
        if (seen.add(pair)) {
            pending.add(pair);
        }
    }
}
