package io.thalweg.broker.simulation.share;

/** What some seed must reach while retention is about to remove unfinished jobs. */
enum Rescue {
    LETTER_WRITTEN,
    COMPLETED
}
