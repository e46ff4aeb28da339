package io.thalweg.benchmark.report;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Locale;
import java.util.function.Function;

/** Numbers for people: three digits and no more, thousands apart. */
final class Figure {
    private static final int WHOLE = 100;
    private static final int ONE_DIGIT = 10;

    private Figure() {}

    static String of(double value) {
        if (value >= WHOLE) {
            long rounded = value >= WHOLE * WHOLE ? Math.round(value / WHOLE) * WHOLE : Math.round(value);
            return String.format(Locale.ROOT, "%,d", rounded);
        }
        return String.format(Locale.ROOT, value >= ONE_DIGIT ? "%.1f" : "%.2f", value);
    }

    /** Returns the median and, for more than one try, the range. */
    static String of(Spread spread) {
        return withRange(spread, Figure::of);
    }

    /** The same with two significant digits. */
    static String ratio(Spread spread) {
        return withRange(spread, Figure::factor);
    }

    /** Returns a factor with two significant digits. */
    static String factor(double value) {
        BigDecimal rounded = BigDecimal.valueOf(value).round(new MathContext(2));
        return rounded.setScale(rounded.scale() + 2 - rounded.precision()).toPlainString();
    }

    private static String withRange(Spread spread, Function<Double, String> format) {
        String median = format.apply(spread.median());
        return spread.count() == 1
                ? median
                : median + " (" + format.apply(spread.lowest()) + "–" + format.apply(spread.highest()) + ")";
    }
}
