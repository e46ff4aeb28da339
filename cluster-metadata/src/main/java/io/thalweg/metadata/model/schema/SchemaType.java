package io.thalweg.metadata.model.schema;

/** The language of a schema. */
public enum SchemaType {
    AVRO,
    PROTOBUF,
    JSON
}
