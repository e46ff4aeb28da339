package io.thalweg.broker.bucket;

import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.objectstore.ObjectStore;
import io.thalweg.objectstore.RequestLimits;
import io.thalweg.objectstore.StoreLocation;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Opens the stores of one broker, and counts their requests. An immediate retry is not counted again. Thread-safe. */
public final class Buckets {

    /** The kinds of requests. */
    public enum Operation {
        PUT,
        GET,
        LIST,
        DELETE
    }

    record Counters(LongAdder requests, LongAdder failures, LongAdder bytes) {}

    private static final int MAX_SHARED_STORES = 16;

    private final Map<String, String> environment;
    private final Map<TierLocation, TierStore> shared = new ConcurrentHashMap<>();
    private final Map<Operation, Counters> counters = new EnumMap<>(Operation.class);

    /** @param environment the variables that select the credentials */
    public Buckets(Map<String, String> environment) {
        this.environment = environment;
        for (Operation operation : Operation.values()) {
            counters.put(operation, new Counters(new LongAdder(), new LongAdder(), new LongAdder()));
        }
    }

    /** Adapts a store that a command has opened. The store's own exception is the cause of a {@link TierFailure}. */
    public static TierStore adapt(ObjectStore store) {
        return adapt(store, System.getenv());
    }

    /** @param environment selects the credentials for the origins of inherited segments */
    public static TierStore adapt(ObjectStore store, Map<String, String> environment) {
        var buckets = new Buckets(environment);
        return new BucketStore(() -> store, buckets::counters, buckets::shared);
    }

    /** As {@link #open}, but reuses the connections and credentials of earlier calls. */
    public TierStore shared(TierLocation location) {
        if (shared.size() > MAX_SHARED_STORES) {
            shared.clear();
        }
        return shared.computeIfAbsent(location, this::open);
    }

    /** Does no I/O and loads no AWS class. The requests report an invalid location or missing credentials. */
    public TierStore open(String place, String endpoint, String region) {
        return open(new TierLocation(place, endpoint, region));
    }

    public TierStore open(TierLocation location) {
        return new BucketStore(() -> connect(location), this::counters, this::shared);
    }

    /** Variables with the prefix replace all other AWS variables, so that two sets of credentials never mix. */
    static Map<String, String> variables(Map<String, String> environment, String prefix) {
        Map<String, String> chosen = new HashMap<>();
        environment.forEach((name, value) -> {
            if (name.startsWith(prefix + "AWS_")) {
                chosen.put(name.substring(prefix.length()), value);
            }
        });
        boolean replaced = !chosen.isEmpty();
        environment.forEach((name, value) -> {
            if (!replaced || !name.startsWith("AWS_")) {
                chosen.put(name, value);
            }
        });
        return chosen;
    }

    private ObjectStore connect(TierLocation location) {
        String place = location.place();
        try {
            return new StoreLocation(place, location.endpoint(), location.region())
                    .open(variables(environment, location.envPrefix()), null, RequestLimits.BROKER);
        } catch (IllegalArgumentException e) {
            throw new TierFailure(TierFailure.Kind.DENIED, "cannot open " + place + ": " + e.getMessage(), e);
        } catch (NoClassDefFoundError e) {
            throw new TierFailure(
                    TierFailure.Kind.UNAVAILABLE,
                    "cannot open " + place + ": the AWS SDK is not available; in the test kit, tier to a directory",
                    e);
        }
    }

    /** The requests that have begun. */
    public long requests(Operation operation) {
        return counters(operation).requests().sum();
    }

    public long failures(Operation operation) {
        return counters(operation).failures().sum();
    }

    /** The object bytes of the successful requests. */
    public long bytes(Operation operation) {
        return counters(operation).bytes().sum();
    }

    private Counters counters(Operation operation) {
        return Objects.requireNonNull(counters.get(operation));
    }
}
