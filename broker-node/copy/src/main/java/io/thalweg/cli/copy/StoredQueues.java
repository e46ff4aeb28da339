package io.thalweg.cli.copy;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/** Reads the settings and start offsets of a cluster's queues. */
public final class StoredQueues {
    private StoredQueues() {}

    /** Returns the queues that the user may describe, sorted by name. */
    public static Map<String, QueueCopy> read(QueueAdmin admin) {
        Map<String, QueueCopy> queues = new ConcurrentHashMap<>();
        Workers.each(Workers.await(admin.listNames()), name -> {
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
}
