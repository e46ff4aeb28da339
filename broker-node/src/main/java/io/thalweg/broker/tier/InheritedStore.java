package io.thalweg.broker.tier;

import io.thalweg.metadata.model.Inheritance;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierOrigin;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view in which all segments of an attached partition are under its own keys. It is the only code that uses
 * an origin. For one task; thread-safe.
 *
 * <p>A root may be outdated, and its origins gone. A segment is therefore looked for under the partition's own prefix,
 * under each origin's prefix in the cluster's own location, and then in each origin. The reader's checksums identify
 * the content.
 */
final class InheritedStore implements TierStore {
    private final TierStore own;
    private final TierKeys keys;
    private final String prefix;
    private final Inheritance inheritance;

    /** Is tried first, because the next segment is probably there too. */
    private volatile @Nullable Place lastUsed;

    /** @param location null for the cluster's own */
    private record Place(@Nullable TierLocation location, String prefix) {}

    InheritedStore(TierStore own, TierKeys keys, PartitionUid uid, Inheritance inheritance) {
        this.own = own;
        this.keys = keys;
        this.prefix = keys.partition(uid);
        this.inheritance = inheritance;
    }

    void preferOrigin() {
        lastUsed = currentPlaceOf(inheritance.origins().get(0));
    }

    @Override
    public byte[] get(String key) {
        return read(key, TierStore::get);
    }

    @Override
    public byte[] get(String key, long position, int length) {
        return read(key, (store, name) -> store.get(name, position, length));
    }

    @Override
    public long size(String key) {
        return read(key, TierStore::size);
    }

    /** An object counts as damaged only if every place has responded. */
    private <T> T read(String key, BiFunction<TierStore, String, T> request) {
        List<TierOrigin> origins = originsOf(key);
        if (origins.isEmpty()) {
            return request.apply(own, key);
        }
        List<Place> places = places(origins);
        Place preferred = lastUsed;
        if (preferred == null) {
            preferred = places.stream()
                    .filter(place -> place.location() != null || ListedSegments.isListed(own, keyAt(place, key)))
                    .findFirst()
                    .orElseThrow();
        }
        if (places.remove(preferred)) {
            places.add(0, preferred);
        }
        TierFailure reported = null;
        for (Place place : places) {
            try {
                T result = request.apply(storeOf(place), keyAt(place, key));
                lastUsed = place;
                return result;
            } catch (TierFailure failure) {
                reported = reported == null || (reported.isDamage() && failure.kind() != TierFailure.Kind.MISSING)
                        ? failure
                        : reported;
            }
        }
        throw Objects.requireNonNull(reported);
    }

    /** Lists the partition's segments, whatever the prefix, without those that an origin has uploaded later. */
    @Override
    public List<String> list(String partitionPrefix, String afterKey, int limit) {
        Set<String> found = new TreeSet<>(own.list(prefix, afterKey, limit));
        for (TierOrigin origin : inheritance.origins()) {
            Place place = currentPlaceOf(origin);
            List<String> inherited = new ArrayList<>();
            List<String> page = List.of(afterKey.isEmpty() ? "" : keyAt(place, afterKey));
            do {
                page = storeOf(place).list(place.prefix(), page.get(page.size() - 1), limit);
                page.stream()
                        .map(key -> prefix + key.substring(place.prefix().length()))
                        .filter(key -> originsOf(key).contains(origin))
                        .forEach(inherited::add);
            } while (page.size() == limit && inherited.size() < limit);
            found.addAll(inherited);
        }
        return found.stream().limit(limit).toList();
    }

    /** Where an operator finds an object. */
    String describe(String key) {
        return originsOf(key).stream()
                .map(origin -> origin.location().place() + "/" + keyAt(placeOf(origin), key))
                .reduce((one, other) -> one + " or " + other)
                .orElse(key);
    }

    private List<TierOrigin> originsOf(String key) {
        TierKeys.SegmentName name = keys.parse(key);
        return name == null ? List.of() : inheritance.originsOf(name.baseOffset(), name.version());
    }

    private List<Place> places(List<TierOrigin> origins) {
        Set<Place> places = new LinkedHashSet<>();
        places.add(new Place(null, prefix));
        origins.forEach(origin -> places.add(new Place(null, placeOf(origin).prefix())));
        origins.forEach(origin -> places.add(placeOf(origin)));
        return new ArrayList<>(places);
    }

    /** The cluster's own tier may have moved since it became an origin. */
    private Place currentPlaceOf(TierOrigin origin) {
        return origin.tierId().toString().equals(keys.tierId())
                ? new Place(null, placeOf(origin).prefix())
                : placeOf(origin);
    }

    private static Place placeOf(TierOrigin origin) {
        return new Place(origin.location(), new TierKeys(origin.tierId().toString()).partition(origin.uid()));
    }

    private TierStore storeOf(Place place) {
        return place.location() == null ? own : own.at(place.location());
    }

    private String keyAt(Place place, String key) {
        return place.prefix() + key.substring(prefix.length());
    }

    @Override
    public void put(String key, Body body) {
        throw readOnly();
    }

    @Override
    public void delete(String key) {
        throw readOnly();
    }

    @Override
    public TierStore at(TierLocation location) {
        throw readOnly();
    }

    private static UnsupportedOperationException readOnly() {
        return new UnsupportedOperationException("inherited segments are only read");
    }
}
