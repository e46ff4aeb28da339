package io.thalweg.cli.health;

import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.queue.QueueStatus;
import io.thalweg.client.api.admin.queue.QueueSummary;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** The warnings of the health check about queues. They are not problems, so they do not stop a rolling restart. */
public final class QueueHealth {
    private static final int TIMEOUT_SECONDS = 10;
    private static final int MAX_QUEUES = 10;

    private QueueHealth() {}

    /** Returns the warnings, and adds a note if the queues could not be checked. */
    public static List<String> check(Admin admin, List<String> notes) {
        try {
            return warnings(admin.queues()
                    .listStatus()
                    .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                    .join());
        } catch (CompletionException e) {
            notes.add("the queues could not be checked; `thalweg queue list` shows the cause");
            return List.of();
        }
    }

    public static List<String> warnings(List<QueueStatus<QueueSummary>> queues) {
        List<QueueStatus<QueueSummary>> troubled =
                queues.stream().filter(queue -> !queue.problems().isEmpty()).toList();
        List<String> warnings = new ArrayList<>();
        troubled.stream().limit(MAX_QUEUES).map(QueueHealth::warning).forEach(warnings::add);
        if (troubled.size() > MAX_QUEUES) {
            warnings.add(troubled.size() + " queues have problems; `thalweg queue list` shows all");
        }
        return warnings;
    }

    public static String warning(QueueStatus<QueueSummary> status) {
        return "queue " + status.queue().group() + ": " + String.join(" ", status.problems()) + " ("
                + deliveries(status) + ")";
    }

    public static String deliveries(QueueStatus<?> status) {
        return "failed attempts: " + status.attempts() + "; last Receive: "
                + Objects.toString(status.lastReceive(), "unknown")
                + (status.lastError().isEmpty() ? "" : "; last error: " + printable(status.lastError()));
    }

    /** Keys and error messages come from clients, and must not control the terminal. */
    public static String printable(String text) {
        return text.replaceAll("\\p{Cc}", " ");
    }
}
