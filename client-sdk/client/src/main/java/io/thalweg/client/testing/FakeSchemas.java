package io.thalweg.client.testing;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.ResolvedSchema;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaRegistry;
import io.thalweg.client.api.schema.SchemaVersion;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A schema registry in memory, for serdes. It does not parse schemas: two are equal if their texts are. It therefore
 * cannot check compatibility, and logs a warning when a subject gets another version. Thread-safe.
 */
public final class FakeSchemas implements SchemaRegistry {
    private static final Logger LOG = LoggerFactory.getLogger(FakeSchemas.class);

    private final List<ResolvedSchema> schemas = new ArrayList<>();
    private final Map<String, List<SchemaVersion>> subjects = new HashMap<>();
    private boolean available = true;
    private @Nullable String incompatibility;

    /** Starts or ends an outage, during which every call fails. */
    public synchronized void available(boolean value) {
        available = value;
    }

    /** Rejects new versions with {@code SCHEMA_INCOMPATIBLE} and this message. Null accepts them again. */
    public synchronized void rejectNewVersions(@Nullable String message) {
        incompatibility = message;
    }

    @Override
    public CompletableFuture<SchemaVersion> register(String subject, SchemaDefinition schema) {
        return call(() -> lookUp(subject, schema).orElseGet(() -> add(subject, schema)));
    }

    private SchemaVersion add(String subject, SchemaDefinition schema) {
        if (incompatibility != null) {
            throw ThalwegException.of(ErrorReason.SCHEMA_INCOMPATIBLE, incompatibility);
        }
        int index = schemas.stream().map(ResolvedSchema::schema).toList().indexOf(schema);
        if (index < 0) {
            index = schemas.size();
            schemas.add(new ResolvedSchema(index + 1, schema, dependenciesOf(schema)));
        }
        List<SchemaVersion> versions = subjects.computeIfAbsent(subject, first -> new ArrayList<>());
        if (!versions.isEmpty()) {
            LOG.warn("FakeSchemas does not check the compatibility of {}; test it with ThalwegCluster", subject);
        }
        var added = new SchemaVersion(subject, versions.size() + 1, index + 1, schema, false);
        versions.add(added);
        return added;
    }

    private List<SchemaVersion> dependenciesOf(SchemaDefinition schema) {
        Set<SchemaVersion> all = new LinkedHashSet<>();
        for (SchemaReference reference : schema.references()) {
            List<SchemaVersion> versions = subjects.getOrDefault(reference.subject(), List.of());
            int number = reference.version() == SchemaVersion.LATEST ? versions.size() : reference.version();
            if (number < 1 || number > versions.size()) {
                throw ThalwegException.of(ErrorReason.SCHEMA_INVALID, reference + " does not exist");
            }
            SchemaVersion target = versions.get(number - 1);
            all.addAll(schemas.get(target.id() - 1).dependencies());
            all.add(target);
        }
        return List.copyOf(all);
    }

    @Override
    public CompletableFuture<SchemaVersion> find(String subject, SchemaDefinition schema) {
        return call(() -> lookUp(subject, schema).orElseThrow(() -> missing("such schema in subject " + subject)));
    }

    private Optional<SchemaVersion> lookUp(String subject, SchemaDefinition schema) {
        return subjects.getOrDefault(subject, List.of()).stream()
                .filter(version -> version.schema().equals(schema))
                .findFirst();
    }

    @Override
    public CompletableFuture<ResolvedSchema> resolve(int id) {
        return call(() -> schemas.stream()
                .filter(schema -> schema.id() == id)
                .findFirst()
                .orElseThrow(() -> missing("schema " + id)));
    }

    @Override
    public CompletableFuture<List<SchemaVersion>> versions(String subject, boolean includeDeleted) {
        return call(() -> List.copyOf(
                Optional.ofNullable(subjects.get(subject)).orElseThrow(() -> missing("subject " + subject))));
    }

    /** Rejects a key or a value that does not start with an id of the subject. */
    synchronized void requireId(String subject, byte[] data) {
        boolean valid = data.length > Integer.BYTES
                && data[0] == 0
                && subjects.getOrDefault(subject, List.of()).stream()
                        .anyMatch(
                                version -> version.id() == ByteBuffer.wrap(data).getInt(1));
        if (!valid) {
            throw ThalwegException.of(
                    ErrorReason.INVALID_REQUEST,
                    "the topic requires a schema id of subject " + subject
                            + "; use a serde that registers its schema there",
                    Map.of("subject", subject),
                    null);
        }
    }

    private static ThalwegException missing(String what) {
        return ThalwegException.of(ErrorReason.SCHEMA_NOT_FOUND, "there is no " + what);
    }

    private synchronized <T> CompletableFuture<T> call(Supplier<T> body) {
        if (!available) {
            return CompletableFuture.failedFuture(
                    ThalwegException.of(ErrorReason.NO_METADATA_QUORUM, "simulated outage of the registry"));
        }
        try {
            return CompletableFuture.completedFuture(body.get());
        } catch (ThalwegException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
