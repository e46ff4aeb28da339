package io.thalweg.cli.record;

/** The formats of a record's key and value. */
public record RecordFormats(DataFormat key, DataFormat value) {
    public static final RecordFormats TEXT = new RecordFormats(DataFormat.TEXT, DataFormat.TEXT);
}
