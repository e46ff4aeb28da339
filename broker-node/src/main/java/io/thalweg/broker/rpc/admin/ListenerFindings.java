package io.thalweg.broker.rpc.admin;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Endpoint;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What {@code cluster health} reports about Kafka listeners that do not match between brokers. Pure. */
final class ListenerFindings {

    private ListenerFindings() {}

    /** Ignores fenced brokers, which may return with other settings. */
    static List<String> warnings(ClusterImage image) {
        List<Broker> brokers = image.brokers().stream().filter(Broker::active).toList();
        return brokers.stream()
                .flatMap(broker -> broker.listeners().keySet().stream())
                .filter(name -> name.startsWith("kafka"))
                .distinct()
                .sorted()
                .flatMap(name -> warnings(name, brokers).stream())
                .toList();
    }

    private static List<String> warnings(String listener, List<Broker> brokers) {
        List<String> warnings = new ArrayList<>();
        Map<Endpoint, Integer> owners = new HashMap<>();
        for (Broker broker : brokers) {
            int id = broker.id().value();
            Endpoint address = broker.listener(listener);
            Integer other = address == null ? null : owners.putIfAbsent(address, id);
            if (address == null) {
                warnings.add("broker " + id + " lacks listener." + listener + ", so Kafka clients of that listener"
                        + " cannot use the broker's partitions; set listener." + listener + ".bind on all brokers");
            } else if (other != null) {
                warnings.add("brokers " + other + " and " + id + " both advertise " + address
                        + " to Kafka clients; give each broker its own listener." + listener + ".advertised");
            }
        }
        return warnings;
    }
}
