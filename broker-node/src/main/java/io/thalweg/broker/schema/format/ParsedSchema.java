package io.thalweg.broker.schema.format;

import java.util.List;

/** A valid schema with its references resolved. Use it only within the task that parsed it. */
public interface ParsedSchema {

    /** The limit for the nesting of a schema, and for a chain of references. */
    int MAX_DEPTH = 64;

    /** The most incompatibilities that one comparison reports. */
    int MAX_PROBLEMS = 10;

    /** Bounds the memory in which a comparison records the pairs of types that it has visited. */
    int MAX_COMPARED_PAIRS = 200_000;

    /**
     * Returns the schema reprinted, without the referenced schemas. With the format and the references, this text is
     * the schema's identity. It does not depend on white space, and parsing it yields the same text.
     */
    String text();

    /** Like {@link #text}, but also independent of any order that has no meaning, such as that of attributes. */
    String normalized();

    /** Whether 0.4.0 may have stored the hash of another {@link #normalized} text for this schema. */
    default boolean hadOtherNormalForm() {
        return false;
    }

    /** Returns the schema that a serializer means if it normalizes. Its message indexes then skip map entries. */
    default ParsedSchema forNormalizingWriter() {
        return this;
    }

    /** Whether an equal schema with the same references can have another {@link #normalized} text. */
    default boolean hasOtherSpellings() {
        return false;
    }

    /**
     * Returns a text that equal schemas share, with referenced types inline if the format allows that. No hash of it is
     * stored, so it may change between releases.
     */
    default String comparisonForm() {
        return normalized();
    }

    /** Returns the text for {@code format=serialized}, which differs only for Protobuf: a descriptor in base64. */
    default String serialized() {
        return text();
    }

    /** Like {@link #serialized}, but Protobuf returns a descriptor set with all imports, and this schema last. */
    default String descriptorSet() {
        return text();
    }

    /**
     * Returns why a reader with this schema cannot read all data of {@code writer}; empty if it can.
     *
     * @param writer a schema of the same format
     */
    List<Incompatibility> problemsReading(ParsedSchema writer, Deadline deadline);
}
