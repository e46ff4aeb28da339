package io.thalweg.metadata.image;

import static java.util.Objects.requireNonNull;

import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.SchemaLimits;
import io.thalweg.metadata.model.schema.SchemaLink;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The schema registry at one log index. Immutable. A lookup costs O(log n), and the streams are lazy. Results include
 * soft-deleted versions unless stated otherwise.
 *
 * <p>Every schema belongs to a version, and every reference points to an earlier version.
 */
public final class SchemaImage {
    public static final SchemaImage EMPTY = new SchemaEdit().image(0);

    final TreePMap<Integer, StoredSchema> schemas;
    final TreePMap<String, Subject> subjects;
    final TreePSet<SubjectVersion> byName;
    final TreePSet<SubjectVersion> byId;
    final TreePSet<SubjectVersion> bySequence;
    final TreePSet<SchemaEdit.Identity> identities;
    final TreePSet<SchemaEdit.Identity> sourceGuids;
    final TreePSet<SchemaEdit.Edge> edges;
    final TreePMap<Integer, Long> tombstones;
    final long entriesHash;
    private final int forgottenBelow;
    private final long bytes;
    private final int highestId;
    private final long revision;

    SchemaImage(SchemaEdit edit, long revision) {
        this.schemas = edit.schemas;
        this.subjects = edit.subjects;
        this.byName = edit.byName;
        this.byId = edit.byId;
        this.bySequence = edit.bySequence;
        this.identities = edit.identities;
        this.sourceGuids = edit.sourceGuids;
        this.edges = edit.edges;
        this.tombstones = edit.tombstones;
        this.forgottenBelow = edit.forgottenBelow;
        this.entriesHash = edit.entriesHash;
        this.bytes = edit.bytes;
        this.highestId = edit.highestId;
        this.revision = revision;
    }

    /** The log index of the last change; 0 if the registry was never used. */
    public long revision() {
        return revision;
    }

    /** A hash of the whole state; 0 if the registry was never used. */
    public long digest() {
        return EntityHash.of(this);
    }

    /** The highest id ever. It never decreases, because records may outlive their schema. */
    public int highestId() {
        return highestId;
    }

    /** The fingerprints of permanently deleted schemas, by id. */
    public Map<Integer, Long> tombstones() {
        return tombstones;
    }

    /** A lower id may have belonged to a deleted schema although it has no tombstone. */
    public int forgottenBelow() {
        return forgottenBelow;
    }

    /** Whether records and caches may know this id, which has no schema now, as that of a different schema. */
    public boolean mayHaveHadAnother(int id, StoredSchema schema) {
        Long fingerprint = tombstones.get(id);
        return fingerprint == null ? id >= 0 && id < forgottenBelow : fingerprint != EntityHash.fingerprint(schema);
    }

    /** The size according to {@link SchemaLimits}. */
    public long bytes() {
        return bytes;
    }

    public int versionCount() {
        return byName.size();
    }

    /** The used fraction of the nearest limit. */
    public double usage() {
        return Math.max((double) bytes / SchemaLimits.MAX_BYTES, (double) versionCount() / SchemaLimits.MAX_VERSIONS);
    }

    public Map<Integer, StoredSchema> schemas() {
        return schemas;
    }

    public @Nullable StoredSchema schema(int id) {
        return schemas.get(id);
    }

    public StoredSchema schema(SubjectVersion version) {
        return requireNonNull(schemas.get(version.id()));
    }

    /** The ids of a schema, lowest first. Only an import can give it more than one. */
    public Stream<Integer> ids(UUID hash) {
        return idsIn(identities, hash);
    }

    /** The ids of the schemas with this {@link StoredSchema#sourceGuid}, lowest first. */
    public Stream<Integer> idsOfSourceGuid(UUID guid) {
        return idsIn(sourceGuids, guid);
    }

    private static Stream<Integer> idsIn(TreePSet<SchemaEdit.Identity> index, UUID hash) {
        return after(index, new SchemaEdit.Identity(hash, -1))
                .takeWhile(each -> each.hash().equals(hash))
                .map(SchemaEdit.Identity::id);
    }

    /** By name. Includes {@link Subject#GLOBAL} if a global setting is set. */
    public Collection<Subject> subjects() {
        return subjects.values();
    }

    public Stream<Subject> subjectsFrom(String name) {
        return subjects.tailMap(name, true).values().stream();
    }

    /** Returns a subject with revision 0 if it does not exist. */
    public Subject subject(String name) {
        Subject subject = subjects.get(name);
        return subject == null ? new Subject(name, SchemaConfig.UNSET, 0, 0) : subject;
    }

    /** The level that applies to the subject. The default is transitive, as a new group reads old records. */
    public SchemaConfig.Compatibility compatibility(String subject) {
        return Objects.requireNonNullElse(
                inherited(subject).compatibility(), SchemaConfig.Compatibility.BACKWARD_TRANSITIVE);
    }

    /** The level by which a registration proves that the setting is unchanged. The log has BACKWARD for "unset". */
    public SchemaConfig.Compatibility loggedCompatibility(String subject) {
        return Objects.requireNonNullElse(inherited(subject).compatibility(), SchemaConfig.Compatibility.BACKWARD);
    }

    /** The mode that applies to the subject. */
    public SchemaConfig.Mode mode(String subject) {
        return Objects.requireNonNullElse(inherited(subject).mode(), SchemaConfig.Mode.READWRITE);
    }

    /** The setting {@code normalize} that applies to the subject; null if neither it nor the registry has one. */
    public @Nullable Boolean normalize(String subject) {
        return inherited(subject).normalize();
    }

    public boolean normalizes(String subject) {
        return Objects.requireNonNullElse(normalize(subject), false);
    }

    private SchemaConfig inherited(String subject) {
        return subject(subject).config().or(subject(Subject.GLOBAL).config());
    }

    public @Nullable SubjectVersion version(String subject, int number) {
        SubjectVersion found = byName.ceiling(key(subject, number, 0));
        return found != null && found.number() == number && found.subject().equals(subject) ? found : null;
    }

    /** Oldest first. */
    public Stream<SubjectVersion> versions(String subject) {
        return versionsAfter(subject, 0).takeWhile(each -> each.subject().equals(subject));
    }

    public Stream<SubjectVersion> newestFirst(String subject, boolean includeDeleted) {
        return Stream.iterate(byName.floor(key(subject, Integer.MAX_VALUE, 0)), Objects::nonNull, byName::lower)
                .takeWhile(each -> each.subject().equals(subject))
                .filter(each -> includeDeleted || !each.deleted());
    }

    /** The versions of all subjects, by subject and number. */
    public Stream<SubjectVersion> versionsAfter(String subject, int number) {
        return after(byName, key(subject, number, 0));
    }

    /** In the order of creation. Sequences are positive. */
    public Stream<SubjectVersion> createdAfter(long sequence) {
        return bySequence.tailSet(new SubjectVersion("", 0, 0, false, sequence), false).stream();
    }

    /** The sequence of the newest version; 0 if there is none. */
    public long lastSequence() {
        return bySequence.isEmpty() ? 0 : bySequence.last().sequence();
    }

    /** By subject and number. */
    public Stream<SubjectVersion> versionsWithId(int id) {
        return after(byId, key("", 0, id)).takeWhile(each -> each.id() == id);
    }

    /** Whether a version of the subject has the id. */
    public boolean hasId(String subject, int id) {
        SubjectVersion found = byId.higher(key(subject, 0, id));
        return found != null && found.id() == id && found.subject().equals(subject);
    }

    /** A version of the subject that has this schema and is not deleted. */
    public Optional<SubjectVersion> find(String subject, UUID hash) {
        return ids(hash)
                .flatMap(id -> after(byId, key(subject, 0, id))
                        .takeWhile(each -> each.id() == id && each.subject().equals(subject)))
                .filter(each -> !each.deleted())
                .max(Comparator.comparingInt(SubjectVersion::number));
    }

    /** The ids of the schemas that reference the version directly. */
    public Stream<Integer> referrers(SubjectVersion version) {
        return after(edges, new SchemaEdit.Edge(new SchemaLink("", version.subject(), version.number(), 0), -1))
                .takeWhile(edge -> edge.link().pointsTo(version))
                .map(SchemaEdit.Edge::referrer);
    }

    private static SubjectVersion key(String subject, int number, int id) {
        return new SubjectVersion(subject, number, id, false, 0);
    }

    private static <T> Stream<T> after(TreePSet<T> set, T key) {
        return Stream.iterate(set.higher(key), Objects::nonNull, set::higher);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SchemaImage that
                && revision == that.revision
                && highestId == that.highestId
                && forgottenBelow == that.forgottenBelow
                && entriesHash == that.entriesHash
                && schemas.equals(that.schemas)
                && subjects.equals(that.subjects)
                && byName.equals(that.byName);
    }

    @Override
    public int hashCode() {
        return Long.hashCode(entriesHash + revision);
    }
}
