package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.retry.BrokerError;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports why a partition waits, which no poll does while other brokers serve. Belongs to the client's loop. */
final class WaitWarnings {
    private static final Logger LOG = LoggerFactory.getLogger(WaitWarnings.class);

    private final TopicPartition partition;
    private final Map<TopicPartition, String> tierErrors;
    private boolean toldOfTls;
    private boolean hasTierError;

    WaitWarnings(TopicPartition partition, Map<TopicPartition, String> tierErrors) {
        this.partition = partition;
        this.tierErrors = tierErrors;
    }

    void warn(BrokerError error) {
        if ("OBJECT_STORAGE".equals(error.details().get("cause"))) {
            hasTierError = true;
            if (tierErrors.put(partition, error.message()) == null) {
                LOG.warn("{} keeps its position and retries: {}", partition, error.message());
            }
        }
        if (error.reason() == ErrorReason.TLS_FAILED && !toldOfTls) {
            toldOfTls = true;
            LOG.warn("{} waits for its leader: {}", partition, error);
        }
    }

    void clearTierError() {
        if (hasTierError) {
            hasTierError = false;
            tierErrors.remove(partition);
        }
    }
}
