package io.thalweg.cli.value;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads rates as people write them. */
public final class ByteRates {
    private static final Pattern RATE = Pattern.compile("(\\d{1,15}(?:\\.\\d{1,6})?) ?(?:([kKMG])(i?)B|B)?(?:/s)?");

    private ByteRates() {}

    /** Bytes per second from {@code 5MiB}, {@code 1.5MB/s} or {@code 1000}; else {@code IllegalArgumentException}. */
    public static long parse(String text) {
        Matcher matcher = RATE.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException(
                    "'" + text + "' is not a rate; expected bytes per second, such as 500KiB or 5MiB, or none");
        }
        String unit = matcher.group(2);
        int power = unit == null ? 0 : "KMG".indexOf(unit.toUpperCase(Locale.ROOT)) + 1;
        int step = "i".equals(matcher.group(3)) ? 1024 : 1000;
        return Math.round(Double.parseDouble(matcher.group(1)) * Math.pow(step, power));
    }
}
