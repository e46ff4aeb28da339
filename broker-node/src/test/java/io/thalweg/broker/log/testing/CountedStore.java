package io.thalweg.broker.log.testing;

import io.thalweg.broker.log.BatchOutline;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.log.LogStore;
import io.thalweg.broker.record.LogId;
import java.lang.reflect.Proxy;
import java.util.function.Predicate;

/** Counts what callers ask of a store. For one thread. */
public final class CountedStore {

    /** An operation is a call of the store, or a visited index row. */
    public record Cost(long operations, long readBytes) {}

    private final LogStore store;
    private long operations;
    private long readBytes;

    @SuppressWarnings("unchecked")
    public CountedStore(LogStore target) {
        Class<?>[] types = {LogStore.class};
        store = (LogStore) Proxy.newProxyInstance(LogStore.class.getClassLoader(), types, (proxy, method, args) -> {
            operations++;
            if (method.getName().equals("outline")) {
                var visitor = (Predicate<BatchOutline>) args[3];
                target.outline((LogId) args[0], (long) args[1], (long) args[2], batch -> {
                    operations++;
                    return visitor.test(batch);
                });
                return null;
            }
            Object result = method.invoke(target, args);
            readBytes += result instanceof LogSlice slice ? slice.batches().remaining() : 0;
            return result;
        });
    }

    public LogStore store() {
        return store;
    }

    public Cost of(Runnable work) {
        operations = 0;
        readBytes = 0;
        work.run();
        return new Cost(operations, readBytes);
    }
}
