package io.thalweg.cli.apply;

import static java.util.Objects.requireNonNull;

import io.thalweg.cli.apply.file.Declaration;
import io.thalweg.cli.apply.file.Problems;
import io.thalweg.cli.copy.Workers;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RetriableException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaConfig;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaMode;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Plans the registration of a file's schemas, and the changes to their settings. The version of an entry is a
 * future, which completes during planning if the schema is registered, and otherwise when its change is applied.
 */
final class SchemaChanges {

    private final SchemaAdmin registry;
    private final Plan plan;
    private final Problems problems;
    private final Map<String, Compatibility> levels = new HashMap<>();
    private final Map<String, CompletableFuture<SchemaVersion>> lastBySubject = new HashMap<>();
    private final Map<String, CompletableFuture<SchemaVersion>> byLabel = new HashMap<>();
    private final Set<String> growing = new HashSet<>();

    SchemaChanges(SchemaAdmin registry, Plan plan, Problems problems) {
        this.registry = registry;
        this.plan = plan;
        this.problems = problems;
    }

    void plan(List<Declaration.Schema> entries) {
        entries.forEach(entry -> levels.computeIfAbsent(entry.subject(), subject -> entry.compatibility()));
        for (Declaration.Schema entry : entries) {
            var version = new CompletableFuture<SchemaVersion>();
            SchemaDefinition definition = entry.definition();
            try {
                planLevel(entry);
                planNormalize(entry);
                if (definition != null) {
                    planVersion(entry, definition, version);
                }
            } catch (RetriableException e) {
                throw e;
            } catch (ThalwegException e) {
                String message = "subject '" + entry.subject() + "': " + e.getMessage();
                if (e.reason() == ErrorReason.SCHEMA_INVALID) {
                    problems.invalid(entry.line(), message);
                } else {
                    problems.rejected(entry.line(), message);
                }
            }
            if (definition != null) {
                lastBySubject.put(entry.subject(), version);
            }
            if (entry.label() != null) {
                byLabel.put(entry.label(), version);
            }
        }
    }

    private void planLevel(Declaration.Schema entry) {
        Compatibility level = entry.compatibility();
        if (level == null) {
            return;
        }
        String subject = subjectOf(entry);
        Compatibility before = Workers.await(registry.config(subject)).compatibility();
        if (before != level) {
            plan.add(new Change.Request(
                    Step.ALTER_SUBJECT,
                    entry.subject(),
                    "compatibility " + Objects.toString(before, "default") + " -> " + level,
                    client -> registry.setCompatibility(subject, level)));
        }
    }

    private void planNormalize(Declaration.Schema entry) {
        Boolean wanted = entry.normalize();
        if (wanted == null) {
            return;
        }
        Boolean before = Workers.await(registry.normalize(subjectOf(entry))).orElse(null);
        if (!wanted.equals(before)) {
            plan.add(new Change.Request(
                    Step.ALTER_SUBJECT,
                    entry.subject(),
                    "normalize " + Objects.toString(before, "default") + " -> " + wanted,
                    client -> registry.setNormalize(subjectOf(entry), wanted)));
        }
    }

    private static String subjectOf(Declaration.Schema entry) {
        return entry.subject().equals(Declaration.Schema.ALL_SUBJECTS) ? SchemaAdmin.GLOBAL : entry.subject();
    }

    private void planVersion(
            Declaration.Schema entry, SchemaDefinition text, CompletableFuture<SchemaVersion> version) {
        String subject = entry.subject();
        List<CompletableFuture<SchemaReference>> references =
                entry.references().stream().map(this::resolve).toList();
        Supplier<SchemaDefinition> schema = () -> new SchemaDefinition(
                text.type(),
                text.text(),
                references.stream().map(Workers::await).toList());
        boolean resolved = references.stream().allMatch(CompletableFuture::isDone)
                && entry.references().stream().noneMatch(this::isPlannedVersion);
        SchemaVersion existing = resolved ? unlessMissing(registry.find(subject, schema.get())) : null;
        if (existing != null) {
            if (growing.contains(subject)) {
                plan.warn(
                        subject,
                        "an earlier entry is missing or deleted, and will become a newer version than the schema of line "
                                + entry.line());
            }
            version.complete(existing);
            return;
        }
        SchemaConfig config = Workers.await(registry.config(subject));
        if (config.effectiveMode() != SchemaMode.READWRITE) {
            problems.rejected(
                    entry.line(),
                    "subject '" + subject + "' accepts no new version in the mode " + config.effectiveMode());
        }
        boolean first = growing.add(subject);
        Compatibility inherited = config.compatibility() == null ? levels.get(Declaration.Schema.ALL_SUBJECTS) : null;
        Compatibility level = levels.containsKey(subject) ? levels.get(subject) : inherited;
        Compatibility effective = Objects.requireNonNullElse(level, config.effectiveCompatibility());
        boolean fixedKey = subject.endsWith("-key")
                && config.compatibility() == null
                && !levels.containsKey(subject)
                && effective != Compatibility.NONE;
        if (resolved) {
            // The broker would take an inherited level for the key subject's own.
            Compatibility checked = fixedKey ? null : level;
            Workers.await(registry.check(subject, schema.get(), first ? checked : Compatibility.NONE))
                    .forEach(reason ->
                            problems.rejected(entry.line(), "incompatible with subject '" + subject + "': " + reason));
        }
        if (!resolved || !first) {
            plan.warn(subject, "the schema depends on another new schema, so it is checked only when it is registered");
        }
        boolean keyHistory = fixedKey && !first && unlessMissing(registry.get(subject, SchemaVersion.LATEST)) == null;
        Supplier<CompletableFuture<SchemaVersion>> register = () -> registry.register(subject, schema.get());
        plan.add(new Change.Request(
                Step.REGISTER_SCHEMA,
                subject,
                text.type() + " schema of line " + entry.line(),
                client -> (keyHistory ? withLevel(subject, effective, register) : register.get())
                        .thenAccept(version::complete)));
    }

    /** A key subject needs its own level for a second version. One that this file creates has no keys to move. */
    private CompletableFuture<SchemaVersion> withLevel(
            String subject, Compatibility level, Supplier<CompletableFuture<SchemaVersion>> register) {
        CompletableFuture<SchemaVersion> added =
                registry.setCompatibility(subject, level).thenCompose(_ -> register.get());
        return added.handle((_, _) -> subject)
                .thenCompose(_ -> registry.setCompatibility(subject, null))
                .thenCompose(_ -> added);
    }

    private CompletableFuture<SchemaReference> resolve(Declaration.Reference reference) {
        if (reference.version() > 0) {
            return CompletableFuture.completedFuture(
                    new SchemaReference(reference.name(), reference.subject(), reference.version()));
        }
        CompletableFuture<SchemaVersion> version = reference.label() != null
                ? requireNonNull(byLabel.get(reference.label()))
                : lastBySubject.computeIfAbsent(
                        reference.subject(),
                        subject -> CompletableFuture.completedFuture(
                                Workers.await(registry.get(subject, SchemaVersion.LATEST))));
        return version.thenApply(found -> new SchemaReference(reference.name(), found.subject(), found.version()));
    }

    /** Whether a reference has a version number that an earlier entry may still get. */
    private boolean isPlannedVersion(Declaration.Reference reference) {
        return reference.version() > 0
                && growing.contains(reference.subject())
                && unlessMissing(registry.get(reference.subject(), reference.version())) == null;
    }

    private static @Nullable SchemaVersion unlessMissing(CompletableFuture<SchemaVersion> response) {
        try {
            return Workers.await(response);
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.SCHEMA_NOT_FOUND) {
                throw e;
            }
            return null;
        }
    }
}
