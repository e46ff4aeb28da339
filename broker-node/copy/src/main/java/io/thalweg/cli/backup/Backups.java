package io.thalweg.cli.backup;

import io.thalweg.broker.bucket.Buckets;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.cli.copy.SchemaSource;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.objectstore.ObjectStore;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The backups in one store. Nothing that is read from it is handed on unchecked. Thread-safe. */
public final class Backups {

    static final Pattern ID = Pattern.compile("\\d{8}T\\d{6}Z-[0-9a-f]{6}");
    static final String DATA = "segments/";

    static final String MANIFESTS = "manifests/";
    static final String DAMAGED = "BACKUP_DAMAGED";
    static final String NOT_FOUND = "BACKUP_NOT_FOUND";
    static final Pattern MANIFEST_KEY = Pattern.compile(MANIFESTS + "(" + ID + ")\\.json");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private final ObjectStore store;
    private final TierStore tiers;

    public Backups(ObjectStore store) {
        this(store, Map.of());
    }

    /** @param environment selects the credentials for other locations, to which the store's topics are attached */
    public Backups(ObjectStore store, Map<String, String> environment) {
        this.store = store;
        this.tiers = Buckets.adapt(store, environment);
    }

    TierStore tiers() {
        return tiers;
    }

    ObjectStore store() {
        return store;
    }

    /** Of those that were finished, oldest first. */
    public List<String> ids() {
        return store.list(MANIFESTS).keySet().stream()
                .map(MANIFEST_KEY::matcher)
                .filter(Matcher::matches)
                .map(key -> key.group(1))
                .toList();
    }

    /** As {@link #ids}, and fails if there is none. */
    public List<String> someIds() {
        List<String> ids = ids();
        if (ids.isEmpty()) {
            throw notFound("no finished backup");
        }
        return ids;
    }

    /** Higher than all of these, whatever the clock says. */
    static String nextId(List<String> ids, Instant now) {
        Instant least = ids.isEmpty() ? now : timeOf(ids.get(ids.size() - 1)).plusSeconds(1);
        return TIME.format(now.isAfter(least) ? now : least) + "-"
                + UUID.randomUUID().toString().substring(0, 6);
    }

    static Instant timeOf(String id) {
        return TIME.parse(id.substring(0, id.indexOf('-')), Instant::from);
    }

    static String keyOf(String id) {
        return MANIFESTS + id + ".json";
    }

    /** @param id null for the newest */
    public Manifest manifest(@Nullable String id) {
        String wanted = id == null ? Collections.max(someIds()) : id;
        byte[] stored = ID.matcher(wanted).matches() ? store.get(keyOf(wanted)) : null;
        if (stored == null) {
            throw notFound("no backup " + wanted);
        }
        Manifest manifest;
        try {
            manifest = ManifestJson.read(stored);
        } catch (IllegalArgumentException e) {
            throw damaged(keyOf(wanted) + " cannot be used: " + e.getMessage());
        }
        if (!manifest.id().equals(wanted)) {
            throw damaged(keyOf(wanted) + " is the manifest of another backup");
        }
        return manifest;
    }

    /** Empty if the manifest is damaged. */
    public Optional<Manifest> readable(String id) {
        return unlessDamaged(() -> manifest(id));
    }

    static <T> Optional<T> unlessDamaged(Supplier<T> read) {
        try {
            return Optional.of(read.get());
        } catch (CommandFailure e) {
            if (!e.reason().equals(DAMAGED)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** The newest readable backup of a cluster, if any. */
    @Nullable
    Manifest newestOf(String clusterId) {
        List<String> ids = ids();
        for (int index = ids.size() - 1; index >= 0; index--) {
            Manifest manifest = readable(ids.get(index)).orElse(null);
            if (manifest != null && manifest.clusterId().equals(clusterId)) {
                return manifest;
            }
        }
        return null;
    }

    /** The segments that are there now. */
    public Inventory inventory() {
        return new Inventory(store.list(DATA));
    }

    /** Keys and sizes of segments. */
    public record Inventory(Map<String, Long> sizes) {

        boolean has(Manifest.Log log, Manifest.Segment segment) {
            return sizes.getOrDefault(log.key(segment), -1L) == segment.bytes();
        }

        boolean has(Manifest.SchemaFile file) {
            return sizes.getOrDefault(file.key(), -1L) == file.bytes();
        }

        public boolean hasAll(Manifest manifest) {
            return manifest.schemas().stream().allMatch(this::has)
                    && manifest.logs().stream()
                            .allMatch(log -> log.segments().stream().allMatch(segment -> has(log, segment)));
        }

        /** Fails if an object is missing or has another size. */
        public void require(Manifest manifest) {
            requireSegments(manifest);
            for (Manifest.SchemaFile file : manifest.schemas()) {
                if (!has(file)) {
                    throw damaged(file, "is missing or has the wrong size");
                }
            }
        }

        void requireSegments(Manifest manifest) {
            for (Manifest.Log log : manifest.logs()) {
                for (Manifest.Segment segment : log.segments()) {
                    if (!has(log, segment)) {
                        throw damaged(log, segment, "is missing or has the wrong size");
                    }
                }
            }
        }
    }

    byte[] read(Manifest.Log log, Manifest.Segment segment) {
        byte[] content = store.get(log.key(segment));
        if (content == null || !ManifestJson.sha256(content).equals(segment.sha256())) {
            throw damaged(log, segment, content == null ? "is missing" : "does not match its checksum");
        }
        return content;
    }

    SchemaSource.Part read(Manifest.SchemaFile file) {
        byte[] content = store.get(file.key());
        if (content == null || !ManifestJson.sha256(content).equals(file.sha256())) {
            throw damaged(file, content == null ? "is missing" : "does not match its checksum");
        }
        try {
            return SchemaParts.decode(content);
        } catch (IllegalArgumentException e) {
            throw damaged(file, "cannot be used: " + e.getMessage());
        }
    }

    /** Reads every byte of the backup, and tells how many so far. */
    public void verify(Manifest manifest, LongConsumer progress) {
        inventory().require(manifest);
        manifest.schemas().forEach(this::read);
        var bytes = new AtomicLong(manifest.schemaBytes());
        Workers.each(
                manifest.logs(),
                log -> log.segments().forEach(segment -> progress.accept(bytes.addAndGet(read(log, segment).length))));
    }

    /**
     * Makes the backup exist. Pruning spares what the newest backup has and what later ones write, so a backup is safe
     * from it only as long as no other one was finished since it began.
     *
     * @param before the ids when it began
     */
    void finish(Manifest manifest, List<String> before) {
        if (!before.containsAll(ids())) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "BACKUP_OVERTAKEN",
                    "a concurrent backup to " + store + " finished first, so this backup was aborted",
                    "run one backup at a time for each store");
        }
        inventory().require(manifest);
        store.put(keyOf(manifest.id()), ManifestJson.write(manifest));
        inventory().require(manifest(manifest.id()));
    }

    private CommandFailure notFound(String what) {
        return new CommandFailure(
                ExitCode.NOT_FOUND,
                NOT_FOUND,
                store + " has " + what,
                "check the location; `thalweg backup list` lists the backups in a store");
    }

    private static CommandFailure damaged(Manifest.Log log, Manifest.Segment segment, String what) {
        return damaged(log.key(segment) + ", a part of " + log.name() + ", " + what);
    }

    private static CommandFailure damaged(Manifest.SchemaFile file, String what) {
        return new CommandFailure(
                ExitCode.FAILED,
                DAMAGED,
                file.key() + ", a part of the schema registry, " + what,
                "if the cluster is available, run `thalweg backup create --full`;"
                        + " otherwise restore another backup with --id, or only the records with --without-schemas");
    }

    private static CommandFailure damaged(String what) {
        return new CommandFailure(
                ExitCode.FAILED,
                DAMAGED,
                what,
                "if the cluster is available, run `thalweg backup create --full`;"
                        + " otherwise restore another backup with --id, or skip the topic with --exclude");
    }
}
