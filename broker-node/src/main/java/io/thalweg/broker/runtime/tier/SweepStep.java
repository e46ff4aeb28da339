package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.TierGarbage;
import io.thalweg.metadata.image.ClusterImage;

/**
 * The input of one bounded, blocking step of a sweep.
 *
 * @param safe an image that the newest catalog covers; only this one decides what is garbage
 * @param current the broker's newest image
 */
record SweepStep(TierGarbage garbage, ClusterImage safe, ClusterImage current, long nowMillis) {}
