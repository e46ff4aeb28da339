package io.thalweg.client.internal.runtime.cluster;

import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Threads that clients share, with a reference count: the first client starts them, and the last one stops them.
 *
 * <p>Only clients with the same context class loader share an instance, because its threads inherit that loader. One
 * application of a server would otherwise run the callbacks of another, and retain it after its undeployment.
 * Thread-safe.
 */
public final class Shared<T> {
    private final Supplier<T> start;
    private final Consumer<T> stop;
    private final int maxInstances;
    private final Map<List<?>, Instance> instances = new HashMap<>();
    private int nextSlot;

    /** @param maxInstances clients are spread over this many instances, in turn */
    public Shared(int maxInstances, Supplier<T> start, Consumer<T> stop) {
        this.maxInstances = maxInstances;
        this.start = start;
        this.stop = stop;
    }

    public synchronized Lease acquire() {
        nextSlot = (nextSlot + 1) % maxInstances;
        List<?> key = Arrays.asList(Thread.currentThread().getContextClassLoader(), nextSlot);
        Instance instance = instances.computeIfAbsent(key, Instance::new);
        instance.leases++;
        return new Lease(instance);
    }

    private final class Instance {
        private final List<?> key;
        private final T value = start.get();
        private int leases;

        Instance(List<?> key) {
            this.key = key;
        }
    }

    /** One client's reference. */
    public final class Lease {
        private final Instance instance;
        private boolean released;

        private Lease(Instance instance) {
            this.instance = instance;
        }

        public T get() {
            return instance.value;
        }

        /** Returns whether this call has stopped the instance. Further calls do nothing. */
        public boolean release() {
            synchronized (Shared.this) {
                if (released) {
                    return false;
                }
                released = true;
                if (--instance.leases > 0) {
                    return false;
                }
                instances.remove(instance.key);
            }
            stop.accept(instance.value);
            return true;
        }
    }
}
