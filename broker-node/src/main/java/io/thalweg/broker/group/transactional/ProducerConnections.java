package io.thalweg.broker.group.transactional;

import io.thalweg.broker.transaction.coordinator.Connections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/** The rule of {@link Connections} for a group's coordinator: the newest connection of each recent producer. */
final class ProducerConnections {
    private final Map<Long, Long> newest = new LinkedHashMap<>();
    private final int maxProducers;
    /** The oldest connection that a producer without an entry may use. */
    private long firstConnection;

    ProducerConnections(long firstConnection, int maxProducers) {
        this.firstConnection = firstConnection;
        this.maxProducers = maxProducers;
    }

    /**
     * Returns false if the request must be dropped.
     *
     * @param mayBeLate false if no transaction of the producer has ended here, so that no request is of an earlier one
     */
    boolean hear(long producerId, long connection, boolean mayBeLate) {
        if (connection == Connections.NONE) {
            return true;
        }
        if (connection < newest.getOrDefault(producerId, mayBeLate ? firstConnection : Connections.NONE)) {
            return false;
        }
        newest.remove(producerId);
        newest.put(producerId, connection);
        if (newest.size() > maxProducers) {
            Iterator<Long> oldest = newest.values().iterator();
            firstConnection = Math.max(firstConnection, oldest.next());
            oldest.remove();
        }
        return true;
    }
}
