package io.thalweg.client.api.producer;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Carries the {@link Keyless} setting in {@link ProducerSettings}, which cannot get another component. */
record KeylessPartitioner(Partitioner delegate, Keyless keyless) implements Partitioner {
    KeylessPartitioner {
        Objects.requireNonNull(delegate, "the partitioner must not be null");
    }

    @Override
    public int partition(String topic, byte @Nullable [] key, int partitions) {
        return delegate.partition(topic, key, partitions);
    }
}
