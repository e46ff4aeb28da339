package io.thalweg.benchmark.report;

/**
 * The comparison of two systems, and the rule for when it may be printed.
 *
 * @param pairs the quotients of the tries that both systems have
 */
record Ratio(Spread pairs) {
    static final String RULE = """
            A ratio is the median of at least three paired tries, with their range. If the range includes 1, or comes
            within 5% of it, there is no clear difference.""";

    private static final int MIN_TRIES = 3;

    /** A smaller factor would be printed as 1.0. */
    private static final double MIN_FACTOR = 1.05;

    boolean hasEnoughTries() {
        return pairs.count() >= MIN_TRIES;
    }

    boolean isClear() {
        return hasEnoughTries()
                && pairs.lowest() > 0
                && (pairs.lowest() >= MIN_FACTOR || pairs.highest() <= 1 / MIN_FACTOR);
    }

    /** Returns the quotient and its range, or why there is none. */
    String text() {
        if (isClear()) {
            return Figure.ratio(pairs);
        }
        return hasEnoughTries() ? "no clear difference" : "too few tries";
    }

    /** The same in words, if a quotient above 1 is better. A loss has the same form as a win. */
    String verdict() {
        if (!isClear()) {
            return text();
        }
        return pairs.median() > 1
                ? Figure.ratio(pairs) + " times better"
                : Figure.ratio(new Spread(1 / pairs.median(), 1 / pairs.highest(), 1 / pairs.lowest(), pairs.count()))
                        + " times worse";
    }
}
