package io.thalweg.metadata.model;

import java.util.Map;

/**
 * The delays that a broker has measured, as reported in a heartbeat.
 *
 * @param diskMillis the duration of the last disk probe, or the age of the running one if that is greater
 * @param linkMillis the same for the probe of each peer, by broker id, less the usual round-trip time
 * @param starved whether the broker is short of CPU time
 */
public record Vitals(long diskMillis, Map<Integer, Long> linkMillis, boolean starved) {

    /** No delays. */
    public static final Vitals NONE = new Vitals(0, Map.of(), false);

    /** Copies the map. */
    public Vitals {
        linkMillis = Map.copyOf(linkMillis);
    }
}
