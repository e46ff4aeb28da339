package io.thalweg.broker.kafka.admin.config;

/**
 * A setting as Kafka's tools are told of it.
 *
 * @param brokerName under which a broker of Kafka has its default
 * @param meaning one sentence
 */
public record ConfigKey(String name, String brokerName, ValueType type, String meaning) {

    /** The types that we use, with their numbers in Kafka's protocol. */
    public enum ValueType {
        BOOLEAN(1),
        STRING(2),
        INT(3),
        LONG(5),
        DOUBLE(6),
        LIST(7);

        private final byte code;

        ValueType(int code) {
            this.code = (byte) code;
        }

        public byte code() {
            return code;
        }
    }
}
