package io.thalweg.metadata.model;

/** The topic setting {@code message.timestamp.type}: whose clock gives new records their timestamp. */
public enum TimestampType {
    /** The producer's. */
    CREATE_TIME("CreateTime"),
    /** The partition leader's. */
    LOG_APPEND_TIME("LogAppendTime");

    private final String text;

    TimestampType(String text) {
        this.text = text;
    }

    /** The value as it is written in the setting. */
    public String text() {
        return text;
    }
}
