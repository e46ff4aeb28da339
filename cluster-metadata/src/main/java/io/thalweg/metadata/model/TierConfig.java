package io.thalweg.metadata.model;

import java.math.BigInteger;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a topic that apply once the cluster has {@link Tiering}. They are stored with the
 * {@link InertSettings}, because release 0.3.0 stores them there, and the digest of an image must not change.
 *
 * @param uploads false if {@code remote.storage.enable=false} or {@code remote.log.copy.disable=true}, and by default
 *     with {@code backup.enable=false}
 * @param localRetentionMillis how long records stay on the brokers' disks; -1 for no limit
 * @param localRetentionBytes how much of a partition stays on the brokers' disks; -1 for no limit
 */
public record TierConfig(boolean uploads, long localRetentionMillis, long localRetentionBytes) {

    public static final String ENABLE = "remote.storage.enable";
    public static final String COPY_DISABLE = "remote.log.copy.disable";
    public static final String LOCAL_RETENTION_MS = "local.retention.ms";
    public static final String LOCAL_RETENTION_BYTES = "local.retention.bytes";
    public static final Set<String> NAMES = Set.of(ENABLE, COPY_DISABLE, LOCAL_RETENTION_MS, LOCAL_RETENTION_BYTES);

    /** Settings of a topic that names none of them. */
    public static final TierConfig DEFAULT = new TierConfig(true, 6 * 60 * 60 * 1000L, -1);

    static TierConfig read(Map<String, String> stored) {
        if (stored.isEmpty()) {
            return DEFAULT;
        }
        return new TierConfig(
                !"false".equals(stored.get(ENABLE)) && !"true".equals(stored.get(COPY_DISABLE)),
                limit(stored.get(LOCAL_RETENTION_MS), DEFAULT.localRetentionMillis),
                limit(stored.get(LOCAL_RETENTION_BYTES), DEFAULT.localRetentionBytes));
    }

    /** Kafka writes -2 for the default. Release 0.3.0 stored any number of up to 19 digits. */
    private static long limit(@Nullable String text, long defaultValue) {
        if (text == null) {
            return defaultValue;
        }
        BigInteger value = new BigInteger(text);
        if (value.compareTo(BigInteger.valueOf(-1)) < 0) {
            return defaultValue;
        }
        return Quantity.isEndless(text) || value.bitLength() >= Long.SIZE ? -1 : value.longValue();
    }

    /** Converts a local retention with a unit, such as {@code 2h}, to a number. Returns other values unchanged. */
    static String withoutUnit(String name, String value) {
        boolean time = name.equals(LOCAL_RETENTION_MS);
        if ((!time && !name.equals(LOCAL_RETENTION_BYTES)) || InertSettings.KafkaType.LONG.matches(value)) {
            return value;
        }
        long number = Quantity.parse(value, time ? Quantity.Unit.MILLIS : Quantity.Unit.BYTES);
        return number < 0 ? value : Long.toString(number);
    }

    /** Whether software below {@link FeatureLevel#TIERING} rejects this valid value. */
    public static boolean needsTieringLevel(String name, String value) {
        String text = value.strip();
        return name.equals(ENABLE)
                ? text.equalsIgnoreCase("true")
                : !withoutUnit(name, text).equals(text);
    }
}
