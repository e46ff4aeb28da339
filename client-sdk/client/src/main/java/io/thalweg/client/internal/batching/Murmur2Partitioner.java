package io.thalweg.client.internal.batching;

import io.thalweg.client.api.producer.Partitioner;
import org.jspecify.annotations.Nullable;

/** The default partitioner. */
public final class Murmur2Partitioner implements Partitioner {
    private static final Partitioner MURMUR2 = Partitioner.murmur2();

    @Override
    public int partition(String topic, byte @Nullable [] key, int partitions) {
        return MURMUR2.partition(topic, key, partitions);
    }
}
