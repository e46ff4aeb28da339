package io.thalweg.benchmark.cluster;

import java.io.IOException;
import java.util.List;

/** How the brokers of a system are configured and started. */
public interface BrokerSetup {
    int portsPerBroker();

    /** Writes the configuration of a cluster, and whatever else it needs before its first start. */
    void prepare(Site site, Ports ports) throws IOException, InterruptedException;

    /** Adds a second client listener to the configuration of a prepared broker. */
    default void addListener(Site site, int id, String bind, String advertised) throws IOException {
        throw new UnsupportedOperationException("these brokers have only one client listener");
    }

    /** Returns the command of a broker. The process of that command must be the broker itself. */
    List<String> broker(Site site, int id);
}
