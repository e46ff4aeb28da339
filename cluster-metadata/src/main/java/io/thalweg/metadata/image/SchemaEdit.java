package io.thalweg.metadata.image;

import static java.util.Objects.requireNonNull;

import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.SchemaLimits;
import io.thalweg.metadata.model.schema.SchemaLink;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import java.util.Comparator;
import java.util.UUID;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/** Builds the next {@link SchemaImage}, and maintains its indexes, size and hash. It checks no rule. For one thread. */
public final class SchemaEdit {
    /** The order by subject and number. */
    public static final Comparator<SubjectVersion> BY_NAME =
            Comparator.comparing(SubjectVersion::subject).thenComparingInt(SubjectVersion::number);

    TreePMap<Integer, StoredSchema> schemas;
    TreePMap<String, Subject> subjects;
    TreePSet<SubjectVersion> byName;
    TreePSet<SubjectVersion> byId;
    TreePSet<SubjectVersion> bySequence;
    TreePSet<Identity> identities;
    TreePSet<Identity> sourceGuids;
    TreePSet<Edge> edges;
    TreePMap<Integer, Long> tombstones;
    int forgottenBelow;
    long entriesHash;
    long bytes;
    int highestId;

    record Identity(UUID hash, int id) {}

    record Edge(SchemaLink link, int referrer) {}

    SchemaEdit() {
        schemas = TreePMap.empty();
        subjects = TreePMap.empty();
        tombstones = TreePMap.empty();
        byName = TreePSet.empty(BY_NAME);
        byId = TreePSet.empty(Comparator.comparingInt(SubjectVersion::id).thenComparing(BY_NAME));
        bySequence = TreePSet.empty(Comparator.comparingLong(SubjectVersion::sequence));
        identities = TreePSet.empty(Comparator.comparing(Identity::hash).thenComparingInt(Identity::id));
        sourceGuids = TreePSet.empty(identities.comparator());
        edges = TreePSet.empty(Comparator.comparing((Edge edge) -> edge.link().subject())
                .thenComparingInt(edge -> edge.link().version())
                .thenComparingInt(Edge::referrer));
    }

    public SchemaEdit(SchemaImage base) {
        schemas = base.schemas;
        subjects = base.subjects;
        byName = base.byName;
        byId = base.byId;
        bySequence = base.bySequence;
        identities = base.identities;
        sourceGuids = base.sourceGuids;
        edges = base.edges;
        tombstones = base.tombstones;
        forgottenBelow = base.forgottenBelow();
        entriesHash = base.entriesHash;
        bytes = base.bytes();
        highestId = base.highestId();
    }

    /** The state so far. Takes constant time, and the edit may continue. */
    public SchemaImage image(long revision) {
        return new SchemaImage(this, revision);
    }

    public void reserveIds(int highest) {
        highestId = Math.max(highestId, highest);
    }

    /** Does nothing if the id exists. */
    public void add(int id, StoredSchema schema) {
        if (!schemas.containsKey(id)) {
            schemas = schemas.plus(id, schema);
            identities = identities.plus(new Identity(schema.hash(), id));
            if (schema.sourceGuid() != null) {
                sourceGuids = sourceGuids.plus(new Identity(schema.sourceGuid(), id));
            }
            schema.references().forEach(link -> edges = edges.plus(new Edge(link, id)));
            entriesHash += EntityHash.of(id, schema);
            bytes += SchemaLimits.bytes(schema);
            reserveIds(id);
            removeTombstone(id);
        }
    }

    /** Adds a version that does not exist. */
    public void add(SubjectVersion version) {
        byName = byName.plus(version);
        byId = byId.plus(version);
        bySequence = bySequence.plus(version);
        entriesHash += EntityHash.of(version);
        bytes += SchemaLimits.bytes(version.subject());
    }

    public void softDelete(SubjectVersion version) {
        unlist(version);
        add(version.asDeleted());
    }

    public void undelete(SubjectVersion version) {
        unlist(version);
        add(new SubjectVersion(version.subject(), version.number(), version.id(), false, version.sequence()));
    }

    public void setSourceGuid(int id, UUID guid) {
        add(id, removeSchema(id).withSourceGuid(guid));
    }

    /** Removes a version, and its schema if no other version has it. */
    public void remove(SubjectVersion version) {
        unlist(version);
        int id = version.id();
        if (image(0).versionsWithId(id).findAny().isEmpty()) {
            addTombstone(id, EntityHash.fingerprint(removeSchema(id)));
        }
    }

    private StoredSchema removeSchema(int id) {
        StoredSchema schema = requireNonNull(schemas.get(id));
        schemas = schemas.minus(id);
        identities = identities.minus(new Identity(schema.hash(), id));
        if (schema.sourceGuid() != null) {
            sourceGuids = sourceGuids.minus(new Identity(schema.sourceGuid(), id));
        }
        schema.references().forEach(link -> edges = edges.minus(new Edge(link, id)));
        entriesHash -= EntityHash.of(id, schema);
        bytes -= SchemaLimits.bytes(schema);
        return schema;
    }

    /** Records the id of a deleted schema. Above the limit, the lowest id loses its tombstone. */
    public void addTombstone(int id, long fingerprint) {
        removeTombstone(id);
        tombstones = tombstones.plus(id, fingerprint);
        entriesHash += EntityHash.ofTombstone(id, fingerprint);
        if (tombstones.size() > SchemaLimits.MAX_TOMBSTONES) {
            int lowest = tombstones.firstKey();
            removeTombstone(lowest);
            forgetBelow(lowest + 1);
        }
    }

    public void forgetBelow(int id) {
        forgottenBelow = Math.max(forgottenBelow, id);
    }

    public void removeTombstone(int id) {
        Long fingerprint = tombstones.get(id);
        if (fingerprint != null) {
            tombstones = tombstones.minus(id);
            entriesHash -= EntityHash.ofTombstone(id, fingerprint);
        }
    }

    private void unlist(SubjectVersion version) {
        byName = byName.minus(version);
        byId = byId.minus(version);
        bySequence = bySequence.minus(version);
        entriesHash -= EntityHash.of(version);
        bytes -= SchemaLimits.bytes(version.subject());
    }

    /** Replaces a subject, or removes it if it has neither versions nor settings. Change its versions first. */
    public void put(Subject subject) {
        String name = subject.name();
        Subject old = subjects.get(name);
        if (old != null) {
            entriesHash -= EntityHash.of(old);
            bytes -= SchemaLimits.bytes(name);
        }
        if (subject.config().equals(SchemaConfig.UNSET)
                && image(0).versions(name).findAny().isEmpty()) {
            subjects = subjects.minus(name);
        } else {
            subjects = subjects.plus(name, subject);
            entriesHash += EntityHash.of(subject);
            bytes += SchemaLimits.bytes(name);
        }
    }

    /** Whether the content differs from that of the image. */
    public boolean differsFrom(SchemaImage image) {
        return entriesHash != image.entriesHash || highestId != image.highestId();
    }
}
