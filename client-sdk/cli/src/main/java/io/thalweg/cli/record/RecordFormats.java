package io.thalweg.cli.record;

/** The formats of a record's key and value. */
public record RecordFormats(FieldFormat key, FieldFormat value) {
    public static final RecordFormats TEXT = new RecordFormats(FieldFormat.TEXT, FieldFormat.TEXT);
}
