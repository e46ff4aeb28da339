package io.thalweg.broker.metrics.named;

import io.prometheus.metrics.model.registry.MultiCollector;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.thalweg.broker.security.quota.ClientActivity;
import io.thalweg.broker.security.quota.ClientEvent;
import io.thalweg.broker.security.quota.ClientIdentity;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.ToLongFunction;

/** The metrics of {@link ClientActivity}. The number of series that name a client is bounded. Thread-safe. */
public final class ClientMeters implements MultiCollector {
    private static final ClientIdentity HIDDEN =
            new ClientIdentity(SeriesLimit.OTHER, SeriesLimit.OTHER, SeriesLimit.OTHER);

    private final ClientActivity activity;
    private final SeriesLimit limit;

    /** @param limit hides clients whenever it hides topics and groups */
    public ClientMeters(ClientActivity activity, SeriesLimit limit) {
        this.activity = activity;
        this.limit = limit;
    }

    @Override
    public MetricSnapshots collect() {
        GaugeSnapshot.Builder top = GaugeSnapshot.builder()
                .name("thalweg_client_top_events")
                .help("Recent events of the busiest client; present only while a kind is unusually frequent");
        for (ClientActivity.Finding finding : activity.findings()) {
            ClientIdentity client = limit.now() > 0 ? finding.client() : HIDDEN;
            top.dataPoint(GaugeSnapshot.GaugeDataPointSnapshot.builder()
                    .labels(Labels.of("kind", finding.event().label())
                            .add("user", client.user())
                            .add("client_id", client.clientId())
                            .add("address", client.address()))
                    .value((double) finding.count())
                    .build());
        }
        return MetricSnapshots.of(
                top.build(),
                oldRequests(),
                counter("thalweg_client_events", "Client events that use broker resources", activity::total),
                counter("thalweg_client_rejections", "Client events that a limit rejected", activity::rejected));
    }

    private CounterSnapshot oldRequests() {
        boolean named = limit.now() > 0;
        Map<Labels, Long> series = new HashMap<>();
        activity.oldRequests().current().forEach((source, requests) -> {
            ClientIdentity client = named ? Objects.requireNonNullElse(source.client(), HIDDEN) : HIDDEN;
            Labels labels = Labels.of("api", source.api())
                    .add("version", Integer.toString(source.version()))
                    .add("user", client.user())
                    .add("client_id", client.clientId())
                    .add("address", client.address());
            series.merge(labels, requests, Long::sum);
        });
        CounterSnapshot.Builder counter = CounterSnapshot.builder()
                .name("thalweg_kafka_old_requests")
                .help("Requests in versions that Kafka 4 has removed; a series ends after an idle hour");
        series.forEach((labels, requests) -> counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                .labels(labels)
                .value((double) requests)
                .build()));
        return counter.build();
    }

    private static CounterSnapshot counter(String name, String help, ToLongFunction<ClientEvent> value) {
        CounterSnapshot.Builder counter = CounterSnapshot.builder().name(name).help(help);
        for (ClientEvent event : ClientEvent.values()) {
            counter.dataPoint(CounterSnapshot.CounterDataPointSnapshot.builder()
                    .labels(Labels.of("kind", event.label()))
                    .value((double) value.applyAsLong(event))
                    .build());
        }
        return counter.build();
    }
}
