package io.thalweg.cli.copy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the settings and start offsets of a cluster's queues. */
public final class StoredQueues {
    private StoredQueues() {}

    /** Returns the queues that the user may describe, sorted by name; none if the cluster cannot have queues. */
    public static Map<String, QueueCopy> read(QueueAdmin admin) {
        Map<String, QueueCopy> queues = new ConcurrentHashMap<>();
        Workers.each(names(admin).orElse(List.of()), name -> {
            try {
                queues.put(name, QueueCopy.of(Workers.await(admin.describeStored(name))));
            } catch (ThalwegException e) {
                if (e.reason() != ErrorReason.GROUP_NOT_FOUND) {
                    throw e;
                }
            }
        });
        return new TreeMap<>(queues);
    }

    /** Empty if the cluster is below feature level 3. Brokers of earlier releases reject the call as unknown. */
    static Optional<List<String>> names(QueueAdmin admin) {
        try {
            return Optional.of(Workers.await(admin.listNames()));
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.FEATURE_LEVEL_UNSUPPORTED && e.reason() != ErrorReason.INVALID_REQUEST) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
