package io.thalweg.cli.record;

import io.thalweg.client.api.consumer.ConsumerRecord;

/** The formats of a record's key and value. */
public record RecordFormats(FieldFormat key, FieldFormat value) {
    public static final RecordFormats TEXT = new RecordFormats(FieldFormat.TEXT, FieldFormat.TEXT);

    /** Selects the schemas for the record that is printed next. */
    public RecordFormats select(ConsumerRecord<?, ?> record) {
        key.select(record);
        value.select(record);
        return this;
    }
}
