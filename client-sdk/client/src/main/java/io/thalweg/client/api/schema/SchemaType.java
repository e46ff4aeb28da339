package io.thalweg.client.api.schema;

/** The language of a schema. */
public enum SchemaType {
    AVRO,
    PROTOBUF,
    JSON
}
