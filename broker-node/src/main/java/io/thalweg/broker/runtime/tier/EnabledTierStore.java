package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.MoveMarks;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierMove;
import io.thalweg.metadata.model.Tiering;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The store at the image's location. While the tier moves, it changes both locations. Thread-safe. */
public final class EnabledTierStore implements TierStore {

    private static final Logger LOG = LoggerFactory.getLogger(EnabledTierStore.class);

    private final Supplier<ClusterImage> image;
    private final Function<TierLocation, TierStore> open;

    /** An object beside the catalogs, which is cheaper to find again than a listing of a whole day's catalogs. */
    private final Map<TierLocation, String> witnesses = new ConcurrentHashMap<>();

    /** Creates the store; {@code open} is called for each request, and must do no I/O. */
    public EnabledTierStore(Supplier<ClusterImage> image, Function<TierLocation, TierStore> open) {
        this.image = image;
        this.open = open;
    }

    /** The store that has the tier of an old image now. A move in progress copies the changes later. Blocks. */
    public static TierStore forRecovery(ClusterImage image, Function<TierLocation, TierStore> open) {
        Tiering tiering = image.tiering();
        List<TierLocation> path = new ArrayList<>();
        TierLocation next = tiering == null ? null : tiering.location();
        while (tiering != null && next != null && !path.contains(next)) {
            path.add(next);
            var marks = new MoveMarks(open.apply(next), tiering.id().toString());
            if (tiering.catalogIndex() > 0) {
                marks.requireTier(next);
            }
            next = marks.movedTo();
        }
        return new EnabledTierStore(() -> image, any -> open.apply(path.get(path.size() - 1)));
    }

    private Tiering tiering() {
        Tiering tiering = image.get().tiering();
        if (tiering == null) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "This broker does not know the tier's location yet.");
        }
        return tiering;
    }

    @Override
    public TierStore at(TierLocation location) {
        return open.apply(tiering().location()).at(location);
    }

    /** Reads the image again after each request, because a move may have begun and listed the key meanwhile. */
    private void change(Consumer<TierLocation> request) {
        List<TierLocation> done = new ArrayList<>();
        while (true) {
            Tiering tiering = tiering();
            TierLocation next = done.contains(tiering.location()) ? tiering.target() : tiering.location();
            if (next == null || done.contains(next)) {
                return;
            }
            request.accept(next);
            done.add(next);
        }
    }

    /** The caller may already have an image from after the switch. */
    private <T> T read(Function<TierStore, T> request) {
        Tiering tiering = tiering();
        try {
            return request.apply(open.apply(tiering.location()));
        } catch (TierFailure e) {
            TierLocation target = tiering.target();
            if (target == null || e.kind() != TierFailure.Kind.MISSING) {
                throw e;
            }
            return request.apply(open.apply(target));
        }
    }

    @Override
    public void put(String key, Body body) {
        change(location -> {
            requireMounted(location);
            open.apply(location).put(key, body);
        });
        Tiering tiering = tiering();
        TierMove move = tiering.move();
        if (move != null && move.switched() && key.startsWith(tiering.id().toString())) {
            // A quorum recovery from an older image looks for segments at the old location until that is marked.
            try {
                requireMounted(move.other());
                open.apply(move.other()).put(key, body);
            } catch (TierFailure e) {
                LOG.debug("The old location of the tier is gone", e);
            }
        }
    }

    /** A write to an empty mount point would succeed, and all replicas would then release the records. */
    private void requireMounted(TierLocation location) {
        Tiering tiering = tiering();
        TierStore store = open.apply(location);
        if (tiering.catalogIndex() == 0
                || location.place().startsWith("s3://")
                || exists(store, witnesses.getOrDefault(location, ""))) {
            return;
        }
        String catalogs = Catalog.prefix(tiering.id().toString());
        List<String> listed = store.list(catalogs, "", 1);
        if (listed.isEmpty()) {
            throw new TierFailure(
                    TierFailure.Kind.UNAVAILABLE,
                    location + " has no catalog of this cluster. Mount the shared directory on this broker."
                            + " If its contents are lost, create the empty file " + catalogs + "mounted in it.");
        }
        witnesses.put(location, listed.get(0));
    }

    private static boolean exists(TierStore store, String key) {
        try {
            return !key.isEmpty() && store.get(key, 0, 1).length > 0;
        } catch (TierFailure e) {
            return false;
        }
    }

    @Override
    public byte[] get(String key) {
        return read(store -> store.get(key));
    }

    @Override
    public byte[] get(String key, long position, int length) {
        return read(store -> store.get(key, position, length));
    }

    @Override
    public List<String> list(String prefix, String afterKey, int limit) {
        return read(store -> store.list(prefix, afterKey, limit));
    }

    @Override
    public void delete(String key) {
        change(location -> open.apply(location).delete(key));
    }

    @Override
    public void deleteAll(List<String> keys) {
        change(location -> open.apply(location).deleteAll(keys));
    }

    @Override
    public long size(String key) {
        return read(store -> store.size(key));
    }
}
