package io.thalweg.broker.kafka.admin.config;

import org.jspecify.annotations.Nullable;

/**
 * A setting with its value, in plain milliseconds, bytes and counts.
 *
 * @param usual the default; null for what has none
 */
public record ShownConfig(
        ConfigKey key, @Nullable String value, @Nullable String usual, Source source, boolean readOnly) {

    /** Where a value comes from, with the numbers of Kafka's protocol. */
    public enum Source {
        TOPIC(1),
        DYNAMIC_BROKER(2),
        DYNAMIC_DEFAULT(3),
        BROKER(4),
        DEFAULT(5),
        LOGGER(6),
        GROUP(8);

        private final byte code;

        Source(int code) {
            this.code = (byte) code;
        }

        public byte code() {
            return code;
        }
    }

    /** Where {@link #usual} comes from. */
    public Source defaultSource() {
        return source == Source.DYNAMIC_BROKER ? Source.DYNAMIC_DEFAULT : Source.DEFAULT;
    }

    /** What is the same in every cluster. */
    static ShownConfig fixed(ConfigKey key, String value) {
        return new ShownConfig(key, value, value, Source.DEFAULT, true);
    }
}
