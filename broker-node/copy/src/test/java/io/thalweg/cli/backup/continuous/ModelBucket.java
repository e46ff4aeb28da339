package io.thalweg.cli.backup.continuous;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.model.TierLocation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** A bucket in memory that counts requests. A view of it has failures, late requests and stale listings. */
final class ModelBucket implements TierStore {
    final NavigableMap<String, byte[]> objects = new TreeMap<>();
    final List<Runnable> late = new ArrayList<>();
    final Map<String, Long> counts = new TreeMap<>();

    /** Selects the PUTs of the view that time out, and take effect later. */
    Predicate<String> delays = key -> false;

    private NavigableSet<String> staleKeys = new TreeSet<>();

    long count(String name) {
        return counts.getOrDefault(name, 0L);
    }

    @Override
    public void put(String key, Body body) {
        ByteBuffer content = ByteBuffer.allocate((int) body.length());
        body.chunks().forEachRemaining(content::put);
        objects.put(key, content.array());
        count(key, "PUT", 1);
        count(
                key,
                key.contains("/packs/") ? "pack bytes" : key.contains("/runs/") ? "block bytes" : "cut bytes",
                body.length());
    }

    private void count(String key, String name, long amount) {
        if (key.startsWith("continuous/")) {
            counts.merge(name, amount, Long::sum);
        }
    }

    @Override
    public byte[] get(String key) {
        count(key, "GET", 1);
        byte[] content = objects.get(key);
        if (content == null) {
            throw new TierFailure(TierFailure.Kind.MISSING, key + " is missing");
        }
        return content;
    }

    @Override
    public byte[] get(String key, long position, int length) {
        return Arrays.copyOfRange(get(key), (int) position, (int) position + length);
    }

    @Override
    public List<String> list(String prefix, String afterKey, int limit) {
        count(prefix, "LIST", 1);
        return page(objects.navigableKeySet(), prefix, afterKey, limit);
    }

    List<String> keys(String prefix) {
        return page(objects.navigableKeySet(), prefix, "", Integer.MAX_VALUE);
    }

    private static List<String> page(NavigableSet<String> keys, String prefix, String afterKey, int limit) {
        return keys.subSet(afterKey.startsWith(prefix) ? afterKey : prefix, prefix + "~").stream()
                .filter(key -> key.compareTo(afterKey) > 0)
                .limit(limit)
                .toList();
    }

    @Override
    public void delete(String key) {
        objects.remove(key);
    }

    @Override
    public TierStore at(TierLocation location) {
        return this;
    }

    /** Stale listings show the present keys from now on. */
    void refreshListings() {
        staleKeys = new TreeSet<>(objects.navigableKeySet());
    }

    /** @param fault runs before each request, and decides whether it goes wrong */
    TierStore withFaults(BooleanSupplier fault) {
        return new TierStore() {
            private void change(Runnable effect) {
                change(effect, fault.getAsBoolean());
            }

            private void change(Runnable effect, boolean fails) {
                if (fails) {
                    late.add(effect);
                    throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "simulated timeout");
                }
                effect.run();
            }

            @Override
            public void put(String key, Body body) {
                change(() -> ModelBucket.this.put(key, body), fault.getAsBoolean() || delays.test(key));
            }

            @Override
            public byte[] get(String key) {
                change(() -> {});
                return ModelBucket.this.get(key);
            }

            @Override
            public byte[] get(String key, long position, int length) {
                change(() -> {});
                return ModelBucket.this.get(key, position, length);
            }

            @Override
            public List<String> list(String prefix, String afterKey, int limit) {
                return fault.getAsBoolean()
                        ? page(staleKeys, prefix, afterKey, limit)
                        : ModelBucket.this.list(prefix, afterKey, limit);
            }

            @Override
            public void delete(String key) {
                change(() -> ModelBucket.this.delete(key));
            }

            @Override
            public TierStore at(TierLocation location) {
                return this;
            }
        };
    }
}
