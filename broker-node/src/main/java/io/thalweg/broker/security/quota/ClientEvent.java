package io.thalweg.broker.security.quota;

import java.util.Locale;

/** The events that {@link ClientActivity} counts. A well-behaved client causes each of them only occasionally. */
public enum ClientEvent {
    PRODUCER_IDS("new producer ids", 1_000, "Reuse one producer instead of creating one per request."),
    GROUPS("new groups", 1_000, "Reuse group names, and delete unused groups."),
    MEMBERS("new group members", 2_000, "Reuse consumers, and close unused ones."),
    QUEUES("new queues", 500, "Reuse queue names, and delete unused queues."),
    TRANSACTIONAL_IDS("new transactional ids", 1_000, "Give each producer a stable transactional id."),
    CONNECTIONS("new connections", 3_000, "Reuse one client, and reconnect with a backoff."),
    FAILED_LOGINS("failed logins", 100, "Correct the client's credentials, or block its address."),
    STALLED_FETCHES("stalled fetches", 50, "Restart or close the consumers that have stopped reading.");

    private final String description;
    private final int threshold;
    private final String remedy;

    ClientEvent(String description, int threshold, String remedy) {
        this.description = description;
        this.threshold = threshold;
        this.remedy = remedy;
    }

    /** The name in metrics and in the admin API. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    public String description() {
        return description;
    }

    /** The number of recent events on one broker from which the busiest client is reported. */
    public int threshold() {
        return threshold;
    }

    public String remedy() {
        return remedy;
    }
}
