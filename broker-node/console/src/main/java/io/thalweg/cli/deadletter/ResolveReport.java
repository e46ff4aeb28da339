package io.thalweg.cli.deadletter;

import io.thalweg.cli.deadletter.RedeliveryCheck.Rejected;
import io.thalweg.client.api.listener.DeadLetter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/** The letters that one pass of {@code redeliver} or {@code discard} resolves, and those that it leaves waiting. */
public final class ResolveReport {
    private static final int MAX_LISTED_REJECTIONS = 100;

    private final Map<Source, Long> resolved = new LinkedHashMap<>();
    private final Map<LetterId, Rejected> rejections = new LinkedHashMap<>();
    private long rejected;

    /** The topic and the group in which records failed. */
    public record Source(String topic, String group) {}

    void resolve(DeadLetter letter) {
        resolved.merge(new Source(letter.source().topic(), letter.group()), 1L, Long::sum);
    }

    void reject(DeadLetter letter, Rejected why) {
        if (rejected++ < MAX_LISTED_REJECTIONS) {
            rejections.put(LetterId.of(letter.stored()), why);
        }
    }

    /** Returns the number of resolved letters of each source. */
    public Map<Source, Long> sources() {
        return Collections.unmodifiableMap(resolved);
    }

    /** Returns the first rejections; {@link #rejected} counts all. */
    public Map<LetterId, Rejected> rejections() {
        return Collections.unmodifiableMap(rejections);
    }

    public long rejected() {
        return rejected;
    }

    public long letters() {
        return resolved.values().stream().mapToLong(Long::longValue).sum();
    }
}
