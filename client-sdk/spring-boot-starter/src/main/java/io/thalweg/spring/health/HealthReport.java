package io.thalweg.spring.health;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.ListenerHealth;
import io.thalweg.client.api.observe.ClientState;
import io.thalweg.spring.ThalwegListeners;
import java.util.LinkedHashMap;
import java.util.Map;

/** What the indicator says. It asks nothing of the cluster, so it answers at once. */
record HealthReport(String status, Map<String, Object> details) {
    /** Boot's own condition for this lies in different packages in 3.5 and 4. */
    static final String ENABLED = "${management.health.thalweg.enabled:${management.health.defaults.enabled:true}}";

    static HealthReport of(ThalwegClient client, ThalwegListeners listeners) {
        ClientState state = client.state();
        boolean up = state == ClientState.CONNECTED;
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("state", state.name());
        details.put("clusterId", client.clusterId());
        client.connectionFailure().ifPresent(problem -> explain(problem, details));
        Map<String, Object> byId = new LinkedHashMap<>();
        for (Map.Entry<String, Listener> listener : listeners.all().entrySet()) {
            ListenerHealth health = listener.getValue().health();
            up &= health.problem().isEmpty();
            byId.put(listener.getKey(), describe(health));
        }
        details.put("listeners", byId);
        return new HealthReport(up ? "UP" : "DOWN", details);
    }

    private static Map<String, Object> describe(ListenerHealth health) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("state", health.state().name());
        details.put("since", health.since().toString());
        details.put("partitions", health.assignment().size());
        details.put("inFlight", health.inFlight());
        details.put("retrying", health.retrying());
        details.put("stalledHandlers", health.stalledHandlers().size());
        details.put("deadLetters", health.deadLetters());
        health.problem().ifPresent(problem -> explain(problem, details));
        return details;
    }

    private static void explain(ThalwegException problem, Map<String, Object> details) {
        details.put("problem", String.valueOf(problem.getMessage()));
        details.put("remedy", problem.remedy());
    }
}
