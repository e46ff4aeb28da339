package io.thalweg.broker.security.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.metrics.MetricsRegistry;
import io.thalweg.broker.metrics.named.ClientMeters;
import io.thalweg.broker.metrics.named.SeriesLimit;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ClientActivityTest {
    private static final ClientIdentity SHOP = new ClientIdentity("shop", "checkout", "host");

    private long seconds;
    private final ClientActivity activity = new ClientActivity(() -> TimeUnit.SECONDS.toNanos(seconds));

    @Test
    void shouldFindTheBusiestClientAmongManyAlthoughItsClientIdChanges() {
        for (int i = 0; i < 10_000; i++) {
            activity.record(ClientEvent.PRODUCER_IDS, new ClientIdentity("", "other", "host-" + i));
            if (i >= 5_000 && i % 5 == 0) {
                String id = i % 20 == 0 ? "neighbor" : "producer-" + i;
                activity.record(ClientEvent.PRODUCER_IDS, new ClientIdentity("shop", id, "host"));
            }
        }

        assertThat(activity.findings()).hasSize(1);
        assertThat(activity.findings().get(0).describe())
                .startsWith("1000 of 11000 recent new producer ids came from client \"producer-")
                .contains("of user \"shop\" at host. Reuse one producer");
    }

    @Test
    void shouldIgnoreAModerateRate() {
        for (seconds = 0; seconds < 5_000; seconds++) {
            activity.record(ClientEvent.GROUPS, SHOP);
            assertThat(activity.findings()).isEmpty();
        }
    }

    @Test
    void shouldLogARejectionOnceAMinuteAndThenForgetIt() {
        List<String> lines = new ArrayList<>();
        activity.recordRejected(ClientEvent.GROUPS, SHOP);

        for (seconds = 0; seconds < 600; seconds++) {
            activity.report(lines::add);
        }

        assertThat(lines).hasSize(2).allMatch(line -> line.contains("a limit rejected 1"));
        assertThat(activity.findings()).isEmpty();
    }

    @Test
    void shouldEscapeAndTruncateTheTextOfAClient() {
        var client = new ClientIdentity("", "a\n\"\u001b" + "x".repeat(30_000), "host");

        assertThat(client.describe()).startsWith("client \"a\\n'\\u001bx").hasSizeLessThan(200);
    }

    @Test
    void shouldNameAClientInMetricsOnlyWhileNamesAreShown() {
        AtomicBoolean shown = new AtomicBoolean(true);
        activity.recordRejected(ClientEvent.GROUPS, SHOP);
        try (var metrics = new MetricsRegistry()) {
            metrics.add(new ClientMeters(activity, new SeriesLimit(10, shown::get)));

            assertThat(metrics.scrape())
                    .contains("top_events{address=\"host\",client_id=\"checkout\",kind=\"groups\",user=\"shop\"} 1")
                    .contains("thalweg_client_rejections_total{kind=\"groups\"} 1");
            shown.set(false);
            assertThat(metrics.scrape()).contains("top_events{").doesNotContain("checkout", "shop", "\"host\"");
        }
    }
}
