package io.thalweg.cli.backup;

import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.metadata.codec.SchemaExport;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.proto.v1.ImportSchemasRequest;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/** The objects of one tier's continuous backup. Thread-safe. Methods block, and throw {@link TierFailure}. */
public record StoredCuts(TierStore store, String tierId) {
    public static final int PAGE_KEYS = 1_000;

    public String cutPrefix() {
        return "continuous/" + tierId + "/cuts/";
    }

    public String packPrefix() {
        return "continuous/" + tierId + "/packs/";
    }

    /** Their keys sort after those of the cuts, because a move of the tier copies in the order of the keys. */
    public Blocks blocks() {
        return new Blocks(store, "continuous/" + tierId + "/runs/");
    }

    public String key(Pack pack) {
        return packPrefix() + pack.name();
    }

    /** The cuts that can be restored, oldest first. */
    public List<CutId> ids() {
        List<CutId> listed = listFrom(0);
        if (listed.isEmpty()) {
            return listed;
        }
        CutId newest = listed.get(listed.size() - 1);
        // The metadata protects the segments of the newest cut, and the catalogs protect those of the others.
        long catalogIndex = Math.min(newest.imageIndex(), Catalog.oldestIndex(store, tierId));
        long keptFrom = listed.stream().mapToLong(CutId::keptFrom).max().orElseThrow();
        long oldestIndex = listed.stream().anyMatch(id -> id.sequence() >= keptFrom && id.imageIndex() < catalogIndex)
                ? Math.min(catalogIndex, retainedIndex(newest))
                : catalogIndex;
        Map<Long, CutId> bySequence = new TreeMap<>();
        listed.forEach(id -> bySequence.put(id.sequence(), id));
        return bySequence.values().stream()
                .filter(id -> id.equals(newest) || (id.sequence() >= keptFrom && id.imageIndex() >= oldestIndex))
                .toList();
    }

    /** The metadata also protects the segments of a cut that the newest one retains, and of all later cuts. */
    private long retainedIndex(CutId newest) {
        try {
            return read(newest).coverage().retainedCuts().stream()
                    .mapToLong(retained -> retained.cut().imageIndex())
                    .reduce(Long.MAX_VALUE, Math::min);
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            return Long.MAX_VALUE;
        }
    }

    /** The last of these cuts that was taken at or before a time. */
    public static Optional<CutId> asOf(List<CutId> ids, Instant time) {
        return ids.stream().filter(id -> !id.time().isAfter(time)).reduce((earlier, later) -> later);
    }

    /** All cuts from a sequence on, including expired ones. */
    public List<CutId> listFrom(long sequence) {
        List<CutId> ids = new ArrayList<>();
        String after = cutPrefix() + String.format(Locale.ROOT, "%012d", sequence);
        while (true) {
            List<String> page = store.list(cutPrefix(), after, PAGE_KEYS);
            ids.addAll(among(page));
            if (page.size() < PAGE_KEYS) {
                return ids;
            }
            after = page.get(PAGE_KEYS - 1);
        }
    }

    /** The complete cuts among keys with the {@link #cutPrefix}. */
    public List<CutId> among(List<String> keys) {
        return keys.stream()
                .flatMap(key -> CutId.parse(key.substring(cutPrefix().length())).stream())
                .toList();
    }

    public StoredCut read(CutId id) {
        String key = cutPrefix() + id;
        byte[] content = store.get(key);
        try {
            return CutCodec.decode(content, tierId, id);
        } catch (IOException | IllegalArgumentException e) {
            throw new TierFailure(TierFailure.Kind.CORRUPT, key + " cannot be used: " + e.getMessage(), e);
        }
    }

    /** Asks for the object itself, because a listing may be stale. */
    public boolean isMissing(String key) {
        try {
            store.get(key, 0, 1);
            return false;
        } catch (TierFailure e) {
            if (!e.isDamage()) {
                throw e;
            }
            return true;
        }
    }

    /** Returns {@link Piece#batches}, with one request. */
    public byte[] read(Piece piece) {
        return piece.batches(store.get(packPrefix() + piece.pack(), piece.position(), piece.length()), 0);
    }

    public SchemaSource schemas(StoredCut cut) {
        return parts -> cut.schemas().values().forEach(piece -> parts.accept(SchemaParts.decode(read(piece))));
    }

    /** Passes each stored part of an image's registry to a consumer, after its SHA-256. */
    public static void encodeSchemas(ClusterImage image, BiConsumer<String, byte[]> parts) {
        if (image.schemas().revision() > 0) {
            SchemaExport.pages(image.schemas())
                    .map(ImportSchemasRequest::toByteArray)
                    .forEachOrdered(content -> parts.accept(ManifestJson.sha256(content), content));
        }
    }

    /** Stores a cut whose packs exist. */
    public void write(StoredCut cut) {
        store.put(cutPrefix() + cut.manifest().id(), CutCodec.encode(cut));
    }
}
