package io.thalweg.broker.schema;

/** The schema languages, named as in the registry's {@code schemaType}. */
public enum SchemaFormat {
    AVRO,
    PROTOBUF,
    JSON
}
