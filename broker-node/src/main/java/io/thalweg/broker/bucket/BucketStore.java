package io.thalweg.broker.bucket;

import io.thalweg.broker.bucket.Buckets.Counters;
import io.thalweg.broker.bucket.Buckets.Operation;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.objectstore.ObjectStore;
import io.thalweg.objectstore.ObjectStoreException;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Opens its object store for the first request, and again after the server has rejected the credentials. A key that
 * was replaced in the credentials file therefore needs no restart.
 */
final class BucketStore implements TierStore {
    private static final int SIMILAR_KEYS = 16;

    private final Supplier<ObjectStore> opener;
    private final Function<Operation, Counters> counters;
    private final Function<TierLocation, TierStore> others;
    private final AtomicReference<@Nullable ObjectStore> opened = new AtomicReference<>();

    BucketStore(
            Supplier<ObjectStore> opener,
            Function<Operation, Counters> counters,
            Function<TierLocation, TierStore> others) {
        this.opener = opener;
        this.counters = counters;
        this.others = others;
    }

    @Override
    public TierStore at(TierLocation location) {
        return others.apply(location);
    }

    @Override
    public void put(String key, Body body) {
        long length = request(Operation.PUT, store -> {
            try (var streams = new BodyStreams(body)) {
                streams.sendTo(store, key);
            }
            return body.length();
        });
        counters.apply(Operation.PUT).bytes().add(length);
    }

    @Override
    public byte[] get(String key) {
        return request(Operation.GET, store -> found(store, key, store.get(key)));
    }

    @Override
    public byte[] get(String key, long position, int length) {
        return request(Operation.GET, store -> found(store, key, store.get(key, position, length)));
    }

    @Override
    public long size(String key) {
        return request(Operation.LIST, store -> {
            // A prefix must be a directory, so the listing starts just before the key.
            String directory = key.substring(0, key.lastIndexOf('/') + 1);
            Long size = store.list(directory, key.substring(0, key.length() - 1), SIMILAR_KEYS)
                    .get(key);
            if (size == null) {
                throw missing(store, key);
            }
            return size;
        });
    }

    private static TierFailure missing(ObjectStore store, String key) {
        return new TierFailure(TierFailure.Kind.MISSING, "the object " + key + " is missing from " + store);
    }

    private byte[] found(ObjectStore store, String key, byte @Nullable [] content) {
        if (content == null) {
            throw missing(store, key);
        }
        counters.apply(Operation.GET).bytes().add(content.length);
        return content;
    }

    @Override
    public List<String> list(String prefix, String afterKey, int limit) {
        return request(
                Operation.LIST,
                store -> List.copyOf(store.list(prefix, afterKey, limit).keySet()));
    }

    @Override
    public void delete(String key) {
        request(Operation.DELETE, store -> {
            store.delete(key);
            return key;
        });
    }

    @Override
    public void deleteAll(List<String> keys) {
        Counters counted = counters.apply(Operation.DELETE);
        withStore(counted, store -> {
            store.deleteAll(keys, counted.requests()::increment);
            return keys;
        });
    }

    private <T> T request(Operation operation, Function<ObjectStore, T> request) {
        Counters counted = counters.apply(operation);
        counted.requests().increment();
        return withStore(counted, request);
    }

    private <T> T withStore(Counters counted, Function<ObjectStore, T> request) {
        ObjectStore store = opened.get();
        try {
            if (store == null) {
                // Concurrent requests may each open a store, which holds no resources. None waits for another.
                store = opener.get();
                opened.set(store);
            }
            return request.apply(store);
        } catch (TierFailure e) {
            counted.failures().increment();
            throw e;
        } catch (ObjectStoreException e) {
            counted.failures().increment();
            TierFailure.Kind kind = switch (e.kind()) {
                case DENIED, INVALID_CONFIG -> TierFailure.Kind.DENIED;
                case ARCHIVED -> TierFailure.Kind.ARCHIVED;
                case UNREACHABLE, FAILED -> TierFailure.Kind.UNAVAILABLE;
            };
            if (kind == TierFailure.Kind.DENIED) {
                opened.compareAndSet(store, null);
            }
            throw new TierFailure(kind, e.getMessage() + "; " + e.remedy(), e);
        }
    }
}
