package io.thalweg.system.chaos.cluster;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.DegradedBroker;
import java.util.List;

/** Ends probations as an operator would. Each relapse doubles a probation, so a long test cannot wait for them. */
public final class Probation {
    private Probation() {}

    /** Restores all degraded brokers, and returns whether there were any. */
    public static boolean end(ThalwegClient client) {
        List<DegradedBroker> degraded = client.admin().listDegradedBrokers().join();
        degraded.forEach(broker -> client.admin().restoreBroker(broker.id()).join());
        return !degraded.isEmpty();
    }
}
