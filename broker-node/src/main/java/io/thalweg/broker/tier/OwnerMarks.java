package io.thalweg.broker.tier;

import static java.util.Objects.requireNonNull;

import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.Endpoint;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The empty objects beside the catalogs that tell a cluster from a copy of its disks, as of one listing.
 *
 * <ul>
 *   <li>{@code owner-INDEX-SINCE} is a heartbeat. A cluster writes it after it has committed that catalog index. Its
 *       oldest running broker registered at the index {@code SINCE}.
 *   <li>{@code dispute-INDEX} is from a cluster that has stopped at that index, but may be the original.
 *   <li>{@code claim-INDEX} is from an operator, and gives the tier to the cluster that has stopped at that index.
 *   <li>{@code revoked-INDEX} stops the other cluster of a claim, which is at that index.
 *   <li>{@code recovered-INDEX} is from a quorum recovery, and voids the disputes and claims below that index.
 * </ul>
 *
 * <p>Methods that use the store block, and throw {@link TierFailure}.
 *
 * @param listed the result of {@link Catalog#keys}
 */
public record OwnerMarks(TierStore store, ClusterImage image, List<String> listed) {
    private static final Pattern HEARTBEAT = Pattern.compile(".*/owner-(00\\d{18})-(\\d{1,18})");
    private static final Pattern RECOVERED = Pattern.compile(".*/recovered-(\\d{1,18})");
    private static final Pattern DISPUTED = Pattern.compile(".*/dispute-(\\d{1,18})");
    private static final String OWNER = "owner-";
    private static final String DISPUTE = "dispute-";
    private static final String REVOKED = "revoked-";

    public static List<String> heartbeats(TierStore store, String tierId) {
        return Catalog.keys(store, tierId).stream()
                .filter(HEARTBEAT.asMatchPredicate())
                .toList();
    }

    public void writeHeartbeat() {
        long since = image.brokers().stream()
                .filter(Broker::active)
                .mapToLong(broker -> broker.epoch().value())
                .min()
                .orElse(image.index());
        store.put(key(OWNER + String.format(Locale.ROOT, "%020d-%d", committed(), since)), new byte[0]);
    }

    /** Stops every cluster whose catalog index is below that of the image. */
    void writeRecovery() {
        store.put(key("recovered-" + committed()), new byte[0]);
        writeHeartbeat();
    }

    /** The highest metadata index in the listing. */
    long highestIndex() {
        return Math.max(recoveredAt(), Math.max(field(newestHeartbeat(), 1), Catalog.indexOf(newestCatalog())));
    }

    long recoveredAt() {
        return listed.stream().mapToLong(key -> field(RECOVERED, key, 1)).max().orElse(-1);
    }

    /** The key with the highest index; empty if there is none. */
    public String newestHeartbeat() {
        return listed.stream().filter(HEARTBEAT.asMatchPredicate()).reduce("", (first, second) -> second);
    }

    /** Empty if there is none. */
    public String newestCatalog() {
        return Catalog.among(listed).stream().reduce("", (first, second) -> second);
    }

    /** An object that this cluster cannot have written, unless the image is stale; null if there is none. */
    public @Nullable String foreignObject() {
        if (field(newestHeartbeat(), 1) > committed()) {
            return newestHeartbeat();
        }
        // The claimant may pass through a revoked index, but then has its heartbeat.
        if (listed.contains(key(REVOKED + committed())) && field(newestHeartbeat(), 1) != committed()) {
            return key(REVOKED + committed());
        }
        // Release 0.4.0 writes no heartbeats.
        String key = newestCatalog();
        if (Catalog.indexOf(key) <= committed()) {
            return null;
        }
        try {
            ClusterImage stored = Catalog.read(store, tierId(), key, false).image();
            return stored.index() > image.index()
                            || requireNonNull(stored.tiering()).catalogIndex() > committed()
                    ? key
                    : null;
        } catch (TierFailure e) {
            if (e.kind() != TierFailure.Kind.CORRUPT) {
                throw e;
            }
            throw new TierFailure(
                    e.kind(),
                    e.getMessage() + ". Unless this cluster was started from disk snapshots, delete that object.",
                    e);
        }
    }

    /** Whether a broker of the other cluster has run since the common history, which makes that one the original. */
    public boolean provesCopy() {
        return field(newestHeartbeat(), 1) > committed() && field(newestHeartbeat(), 2) <= committed();
    }

    /**
     * Whether no active broker has the address that it had in the newest catalog. The cluster has then moved as a
     * whole, or is a copy of one that may only be stopped. A quorum recovery has already asked the operator.
     */
    public boolean hasMoved() {
        if (newestCatalog().isEmpty() || recoveredAt() == committed()) {
            return false;
        }
        try {
            List<String> stored =
                    addresses(Catalog.read(store, tierId(), newestCatalog(), false).image().brokers().stream());
            return Collections.disjoint(
                    stored, addresses(image.brokers().stream().filter(Broker::active)));
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            return false;
        }
    }

    /** A single broker may have a loopback address for its peers, so the clients' host counts too. */
    static List<String> addresses(Stream<Broker> brokers) {
        return brokers.map(broker -> {
                    Endpoint client = broker.listener("client");
                    return broker.listener("peer") + " " + (client == null ? "" : client.host());
                })
                .toList();
    }

    public boolean lacksDispute() {
        return recoveredAt() <= committed()
                && field(newestHeartbeat(), 1) > committed()
                && !listed.contains(key(DISPUTE + committed()));
    }

    public void writeDispute() {
        store.put(key(DISPUTE + committed()), new byte[0]);
    }

    public List<String> disputes() {
        long recovered = recoveredAt();
        return listed.stream()
                .filter(key -> key.startsWith(key(DISPUTE)) && field(DISPUTED, key, 1) >= recovered)
                .toList();
    }

    public String claimKey() {
        return key("claim-" + committed());
    }

    public boolean isClaimed() {
        return listed.contains(claimKey()) && recoveredAt() <= committed();
    }

    /** Deletes the catalogs and marks of the other cluster, and then the claim. */
    public void takeOver() {
        // A directory without any of these objects would count as unmounted.
        writeHeartbeat();
        long otherIndex = Math.max(field(newestHeartbeat(), 1), Catalog.indexOf(newestCatalog()));
        if (otherIndex > committed()) {
            store.put(key(REVOKED + otherIndex), new byte[0]);
        }
        store.deleteAll(listed.stream()
                .filter(key -> Catalog.indexOf(key) > committed()
                        || field(key, 1) > committed()
                        || CatalogSchemas.isNewer(key, committed()))
                .toList());
        store.deleteAll(disputes());
        store.delete(claimKey());
    }

    public void deleteOldHeartbeats() {
        String newest = newestHeartbeat();
        store.deleteAll(listed.stream()
                .filter(key -> key.startsWith(key(OWNER)) && key.compareTo(newest) < 0)
                .toList());
    }

    private static long field(String key, int group) {
        return field(HEARTBEAT, key, group);
    }

    private static long field(Pattern pattern, String key, int group) {
        Matcher parts = pattern.matcher(key);
        return parts.matches() ? Long.parseLong(parts.group(group)) : -1;
    }

    private long committed() {
        return requireNonNull(image.tiering()).catalogIndex();
    }

    private String tierId() {
        return requireNonNull(image.tiering()).id().toString();
    }

    private String key(String name) {
        return Catalog.prefix(tierId()) + name;
    }
}
