package io.thalweg.metadata.model;

import io.thalweg.metadata.model.InertSettings.KafkaType;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The values that a {@link TopicSetting} accepts.
 *
 * @param parse throws {@code IllegalArgumentException} with the expected form
 * @param format returns the stored text, which is part of the image's digest and must never change
 */
record SettingSyntax<T>(KafkaType type, Function<String, T> parse, Function<T, String> format) {
    static final SettingSyntax<Boolean> BOOLEAN = choice(KafkaType.BOOLEAN, List.of(false, true), Object::toString);
    static final SettingSyntax<Long> AGE = new SettingSyntax<>(KafkaType.LONG, SettingSyntax::age, Object::toString);
    static final SettingSyntax<Double> RATIO =
            new SettingSyntax<>(KafkaType.DOUBLE, SettingSyntax::ratio, CompactionConfig::ratioText);
    static final SettingSyntax<CleanupPolicy> POLICY =
            new SettingSyntax<>(KafkaType.LIST, SettingSyntax::policy, CleanupPolicy::text);
    static final SettingSyntax<Durability> DURABILITY = new SettingSyntax<>(
            KafkaType.STRING, SettingSyntax::durability, value -> value == Durability.FSYNC ? "fsync" : "os");

    /** A quantity, or -1 for no limit. */
    static SettingSyntax<Long> limit(Quantity.Unit unit) {
        return new SettingSyntax<>(
                KafkaType.LONG, text -> text.strip().equals("-1") ? -1 : quantity(text, unit), Object::toString);
    }

    static SettingSyntax<Integer> positive(Quantity.Unit unit, int maximum) {
        Function<String, Integer> parse = text -> {
            long value = quantity(text, unit);
            Require.that(value >= 1 && value <= maximum, "must be from 1 to " + maximum);
            return (int) value;
        };
        return new SettingSyntax<>(KafkaType.INT, parse, Object::toString);
    }

    static <T> SettingSyntax<T> choice(KafkaType type, List<T> choices, Function<T, String> format) {
        String expected = "must be one of " + choices.stream().map(format).collect(Collectors.joining(", "));
        Function<String, T> parse = text -> choices.stream()
                .filter(choice -> format.apply(choice).equalsIgnoreCase(text.strip()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(expected));
        return new SettingSyntax<>(type, parse, format);
    }

    private static long quantity(String text, Quantity.Unit unit) {
        long value = Quantity.parse(text, unit);
        if (value < 0) {
            throw new IllegalArgumentException(unit.expectation() + QuantitySlip.hint(text, unit));
        }
        return value;
    }

    /** A time that may be endless: -1, as for retention, or a number so large that it means the same. */
    private static long age(String text) {
        if (text.strip().equals("-1") || Quantity.isEndless(text)) {
            return CompactionConfig.UNBOUNDED;
        }
        long millis = quantity(text, Quantity.Unit.MILLIS);
        return Quantity.isEndless(Long.toString(millis)) ? CompactionConfig.UNBOUNDED : millis;
    }

    private static double ratio(String text) {
        boolean valid = KafkaType.DOUBLE.matches(text.strip()) && Double.parseDouble(text.strip()) <= 1;
        Require.that(valid, "must be a number from 0 to 1, such as 0.5");
        return Double.parseDouble(text.strip());
    }

    private static CleanupPolicy policy(String text) {
        String words = Stream.of(text.split(",", -1))
                .map(String::strip)
                .distinct()
                .sorted()
                .collect(Collectors.joining(","));
        return Stream.of(CleanupPolicy.values())
                .filter(policy -> policy.text().equals(words))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("must be 'delete', 'compact' or 'compact,delete'"));
    }

    private static Durability durability(String text) {
        Require.that(text.equals("fsync") || text.equals("os"), "must be 'fsync' or 'os'");
        return text.equals("fsync") ? Durability.FSYNC : Durability.OS;
    }
}
