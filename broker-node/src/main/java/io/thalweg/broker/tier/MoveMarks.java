package io.thalweg.broker.tier;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.metadata.model.TierLocation;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The objects beside the catalogs with which a move marks a location as {@code incomplete}, or as {@code moved} to
 * another. Methods block, and throw {@link TierFailure}.
 */
public record MoveMarks(TierStore store, String tierId) {

    private static final String INCOMPLETE = "incomplete";
    private static final String MOVED = "moved";
    private static final String PROBE = "move-probe";

    /** Prepares the target of a move. A location with current catalogs may be the same bucket, and gets no mark. */
    public void prepare(TierLocation source) {
        if (!hasCatalog() || movedTo() != null) {
            write(INCOMPLETE, source);
            store.delete(key(MOVED));
        }
    }

    /** Marks a target that had catalogs as incomplete, unless the source is the same bucket. */
    public void distinguish(TierStore source, TierLocation location) {
        if (isComplete()) {
            write(PROBE, location);
            boolean same = new MoveMarks(source, tierId).read(PROBE) != null;
            store.delete(key(PROBE));
            if (!same) {
                write(INCOMPLETE, location);
            }
        }
    }

    /** Fails if the location has nothing of the tier, as after a move. */
    public void requireTier(TierLocation location) {
        if (store.list(Catalog.prefix(tierId), "", 1).isEmpty()) {
            throw new TierFailure(
                    TierFailure.Kind.UNAVAILABLE,
                    location + " has no catalog of this cluster. If it is a directory, mount it. If the tier has moved,"
                            + " create the object " + key(MOVED)
                            + " with four lines: the new endpoint, region, prefix of"
                            + " variables and location. If the tier is lost, create the empty object " + key("mounted")
                            + ".");
        }
    }

    public boolean hasCatalog() {
        return !Catalog.among(Catalog.keys(store, tierId)).isEmpty();
    }

    public boolean isComplete() {
        return read(INCOMPLETE) == null;
    }

    public void requireComplete() {
        TierLocation source = read(INCOMPLETE);
        if (source != null) {
            throw new TierFailure(
                    TierFailure.Kind.UNAVAILABLE,
                    "The move of the tier to this location has not finished, so use " + source
                            + ". If that location is lost, delete the object " + key(INCOMPLETE)
                            + " to restore what is here.");
        }
    }

    /** The location that has replaced this one, or null. */
    public @Nullable TierLocation movedTo() {
        return read(MOVED);
    }

    public void writeMoved(TierLocation target) {
        write(MOVED, target);
    }

    public void clear() {
        store.deleteAll(keys());
    }

    public List<String> keys() {
        return List.of(key(INCOMPLETE), key(MOVED), key(PROBE));
    }

    private void write(String name, TierLocation at) {
        store.put(
                key(name),
                String.join("\n", at.endpoint(), at.region(), at.envPrefix(), at.place())
                        .getBytes(UTF_8));
    }

    private @Nullable TierLocation read(String name) {
        try {
            String[] lines = new String(store.get(key(name)), UTF_8).split("\n", 4);
            return new TierLocation(lines[3].strip(), lines[0], lines[1], lines[2]);
        } catch (IllegalArgumentException | IndexOutOfBoundsException e) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, key(name) + " names no location. Delete that object.", e);
        } catch (TierFailure e) {
            if (e.kind() != TierFailure.Kind.MISSING) {
                throw e;
            }
            return null;
        }
    }

    private String key(String name) {
        return Catalog.prefix(tierId) + name;
    }
}
