package io.thalweg.metadata.consensus;

import io.thalweg.codec.retry.Backoff;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * When a connection to a voter is to be replaced because nothing was heard of it: after a while, and then ever more
 * seldom. Pure; confined to one thread.
 */
final class SilentVoters {

    /** With the default election timeout, a voter that answers is heard several times a second. */
    static final long SILENT_MILLIS = 3_000;

    private static final long ANSWER_MILLIS = 2_000;

    static final Backoff PAUSE_MILLIS = new Backoff(3_000, 60_000);

    private final Map<String, Pause> pauses = new HashMap<>();
    private final long limitMillis;

    private record Pause(long untilMillis, long millis) {}

    /** Heartbeats are rarer with a longer election timeout, and Ratis begins a term with that much silence. */
    SilentVoters(long electionMaxMillis) {
        this.limitMillis = Math.max(SILENT_MILLIS, electionMaxMillis + ANSWER_MILLIS);
    }

    /**
     * @param silentMillis since when each other voter was not heard, by its name
     * @return those whose connection may be at fault, and were not named here a moment ago
     */
    List<String> due(Map<String, Long> silentMillis, long nowMillis) {
        pauses.keySet().removeIf(name -> silentMillis.getOrDefault(name, 0L) < limitMillis);
        return silentMillis.entrySet().stream()
                .filter(silence -> silence.getValue() >= limitMillis)
                .map(Map.Entry::getKey)
                .filter(name -> {
                    Pause pause = pauses.get(name);
                    return pause == null || nowMillis >= pause.untilMillis();
                })
                .sorted()
                .toList();
    }

    /** The connection is being replaced: the next time comes after twice the pause. */
    void renewed(String name, long nowMillis) {
        Pause last = pauses.get(name);
        long pause = PAUSE_MILLIS.after(last == null ? 0 : last.millis());
        pauses.put(name, new Pause(nowMillis + pause, pause));
    }
}
