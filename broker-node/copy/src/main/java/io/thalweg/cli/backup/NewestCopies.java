package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.tier.BucketCopy;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Tells {@code thalweg server recover} what a restore from the tier's location would have. */
public final class NewestCopies implements BucketCopy.Finder {

    @Override
    public List<BucketCopy> newest(TierStore store, ClusterImage image) {
        List<BucketCopy> copies = new ArrayList<>();
        var cuts = new StoredCuts(store, requireNonNull(image.tiering()).id().toString());
        List<CutId> ids = cuts.ids();
        if (!ids.isEmpty()) {
            CutId id = ids.get(ids.size() - 1);
            copies.add(copy(
                    "the continuous backup's cut",
                    "--as-of " + id.time(),
                    cuts.read(id).manifest()));
        }
        newestBackup(store, image.clusterId().toString())
                .ifPresent(backup -> copies.add(copy("the backup", "--id " + backup.id(), backup)));
        return copies;
    }

    private static Optional<Manifest> newestBackup(TierStore store, String clusterId) {
        List<String> keys = new ArrayList<>();
        List<String> page = List.of("");
        do {
            page = store.list(Backups.MANIFESTS, page.get(page.size() - 1), StoredCuts.PAGE_KEYS);
            page.stream().filter(Backups.MANIFEST_KEY.asMatchPredicate()).forEach(keys::add);
        } while (page.size() == StoredCuts.PAGE_KEYS);
        for (int at = keys.size() - 1; at >= 0; at--) {
            try {
                Manifest backup = ManifestJson.read(store.get(keys.get(at)));
                if (backup.clusterId().equals(clusterId)) {
                    return Optional.of(backup);
                }
            } catch (IllegalArgumentException unusable) {
                // A restore cannot use this backup either.
            } catch (TierFailure e) {
                if (!e.isDamage()) {
                    throw e;
                }
            }
        }
        return Optional.empty();
    }

    private static BucketCopy copy(String kind, String option, Manifest manifest) {
        return new BucketCopy(
                kind,
                option,
                manifest.began(),
                manifest.logs().stream()
                        .map(log -> new BucketCopy.Log(
                                new PartitionId(
                                        new TopicId(log.name().topicId()),
                                        log.name().partition().partition()),
                                log.name().partition().topic(),
                                log.end()))
                        .toList());
    }
}
