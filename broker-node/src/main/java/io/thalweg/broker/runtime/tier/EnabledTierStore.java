package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.Tiering;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The store at the image's location, which is unknown at startup and never changes once it is set. Thread-safe. */
public final class EnabledTierStore implements TierStore {

    private final Supplier<ClusterImage> image;
    private final Function<TierLocation, TierStore> open;
    private @Nullable TierStore opened;

    /** An object beside the catalogs, which is cheaper to find again than a listing of a whole day's catalogs. */
    private volatile String witness = "";

    /** Creates the store; {@code open} must do no I/O. */
    public EnabledTierStore(Supplier<ClusterImage> image, Function<TierLocation, TierStore> open) {
        this.image = image;
        this.open = open;
    }

    private synchronized TierStore store() {
        if (opened == null) {
            Tiering tiering = image.get().tiering();
            if (tiering == null) {
                throw new TierFailure(
                        TierFailure.Kind.UNAVAILABLE, "This broker does not know the tier's location yet.");
            }
            opened = open.apply(tiering.location());
        }
        return opened;
    }

    @Override
    public void put(String key, Body body) {
        requireMounted();
        store().put(key, body);
    }

    /** A write to an empty mount point would succeed, and all replicas would then release the records. */
    private void requireMounted() {
        Tiering tiering = image.get().tiering();
        if (tiering == null
                || tiering.catalogIndex() == 0
                || tiering.location().place().startsWith("s3://")
                || exists(witness)) {
            return;
        }
        String catalogs = Catalog.prefix(tiering.id().toString());
        List<String> listed = store().list(catalogs, "", 1);
        if (listed.isEmpty()) {
            throw new TierFailure(
                    TierFailure.Kind.UNAVAILABLE,
                    tiering.location() + " has no catalog of this cluster. Mount the shared directory on this broker."
                            + " If its contents are lost, create the empty file " + catalogs + "mounted in it.");
        }
        witness = listed.get(0);
    }

    private boolean exists(String key) {
        try {
            return !key.isEmpty() && store().get(key, 0, 1).length > 0;
        } catch (TierFailure e) {
            return false;
        }
    }

    @Override
    public TierStore at(TierLocation location) {
        return store().at(location);
    }

    @Override
    public byte[] get(String key) {
        return store().get(key);
    }

    @Override
    public byte[] get(String key, long position, int length) {
        return store().get(key, position, length);
    }

    @Override
    public List<String> list(String prefix, String afterKey, int limit) {
        return store().list(prefix, afterKey, limit);
    }

    @Override
    public void delete(String key) {
        store().delete(key);
    }

    @Override
    public void deleteAll(List<String> keys) {
        store().deleteAll(keys);
    }

    @Override
    public long size(String key) {
        return store().size(key);
    }
}
