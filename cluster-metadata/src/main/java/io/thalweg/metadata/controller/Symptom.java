package io.thalweg.metadata.controller;

/**
 * One kind of delay of one broker or link, sampled several times per second. A sample is an outlier if it exceeds a
 * minimum and is several times that of the peers. The score is the recent time spent as an outlier.
 */
final class Symptom {

    /** The score at which a symptom is chronic: two seconds in a row, or about 7% of the time. */
    static final double CHRONIC_MILLIS = 2_000;

    private static final int OUTLIER_RATIO = 5;
    private static final int SCORE_RATIO = 3;
    private static final double SCORE_DECAY_MILLIS = 30_000;
    private static final double PEAK_DECAY_MILLIS = 1_000;

    private final long minMillis;
    private long millis;
    private double peakMillis;
    private double score;
    private boolean outlier;

    Symptom(long minMillis) {
        this.minMillis = minMillis;
    }

    void sample(long delayMillis, long elapsedMillis) {
        millis = delayMillis;
        peakMillis = Math.max((double) delayMillis, peakMillis * (1 - elapsedMillis / PEAK_DECAY_MILLIS));
    }

    /** Compares the last sample with the peers' {@link #peakMillis}. An excused sample is no outlier. */
    void compare(double peerMillis, boolean excused, long elapsedMillis) {
        outlier = !excused && millis >= minMillis && millis >= OUTLIER_RATIO * peerMillis;
        score = Math.min(
                2 * CHRONIC_MILLIS, score * (1 - elapsedMillis / SCORE_DECAY_MILLIS) + (outlier ? elapsedMillis : 0));
    }

    /** Whether the delay is present now, and far more frequent than among the peers. */
    boolean chronic(double peerScore, boolean degraded) {
        return outlier && score >= Math.max(degraded ? CHRONIC_MILLIS / 2 : CHRONIC_MILLIS, SCORE_RATIO * peerScore);
    }

    void resetScore() {
        score = 0;
    }

    boolean outlier() {
        return outlier;
    }

    long millis() {
        return millis;
    }

    /** The highest recent delay. Brokers report a common fault, and its end, at slightly different times. */
    double peakMillis() {
        return peakMillis;
    }

    double score() {
        return score;
    }
}
