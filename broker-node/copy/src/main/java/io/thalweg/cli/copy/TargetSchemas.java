package io.thalweg.cli.copy;

import static io.thalweg.client.api.schema.SchemaAdmin.GLOBAL;
import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import io.thalweg.cli.copy.SchemaSource.VersionKey;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaExtras;
import io.thalweg.client.api.schema.SchemaMode;
import io.thalweg.client.api.schema.SchemaVersion;
import io.thalweg.client.api.schema.SubjectSummary;
import io.thalweg.metadata.model.LostNumbers;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Imports the selected subjects of a registry into the target, with their ids and version numbers. A referenced version
 * is imported even if its subject is not selected, and always under its original name, because references are part of
 * a schema's identity. For one thread at a time.
 */
public final class TargetSchemas {

    /** Other data can start with a zero byte too. Hosted registries assign ids from 100,001 on. */
    private static final int MAX_ID_DISTANCE = 1 << 20;

    /** As many ids as a registry holds versions. A source that is out of reach may have assigned them. */
    private static final int UNSEEN_IDS = 100_000;

    private final SchemaAdmin target;
    private final TopicChoice choice;
    private final String prefix;
    private final boolean mirrors;
    private final CopyReport report;

    /** The versions, without texts and with the target's subjects, that the last copy has covered. */
    private Set<SchemaVersion> copied = Set.of();

    private Map<String, SubjectSummary> copiedSubjects = Map.of();
    private SchemaExtras copiedExtras = SchemaExtras.NONE;
    private volatile Set<Integer> copiedIds = Set.of();
    private volatile int highestId;
    private int reservedId;
    private @Nullable LostNumbers lost;

    private TargetSchemas(SchemaAdmin target, TopicChoice choice, String prefix, boolean mirrors, CopyReport report) {
        this.report = report;
        this.target = target;
        this.choice = choice;
        this.prefix = prefix;
        this.mirrors = mirrors;
    }

    /** A restore keeps the settings of the subjects that the target has. */
    public static TargetSchemas forRestore(SchemaAdmin target, TopicChoice choice, String prefix, CopyReport report) {
        return new TargetSchemas(target, choice, prefix, false, report);
    }

    /** A mirror overwrites levels, and sets the mode IMPORT, so that the target cannot take the source's next id. */
    public static TargetSchemas forMirror(SchemaAdmin target, TopicChoice choice, CopyReport report) {
        return new TargetSchemas(target, choice, "", true, report);
    }

    /** Makes {@link #copy} skip the ids and versions that the source may have assigned later. */
    public void skip(LostNumbers numbers) {
        lost = numbers;
    }

    /** Imports what has changed since the last call. The ids of the other subjects are only reserved. */
    public void copy(SchemaSource source) {
        var index = new SchemaIndex(source);
        Set<VersionKey> referenced = index.dependencies(version -> choice.hasSubject(version.subject()));
        Set<SchemaVersion> wanted = new HashSet<>();
        index.versions().values().forEach(version -> wanted.addAll(copiesOf(version, referenced)));
        Map<String, SubjectSummary> subjects = select(index, referenced);
        highestId = index.highestId();
        int reserved = lost == null ? highestId : lost.highestSchemaId(highestId);
        SchemaExtras extras = extrasOf(wanted, subjects, index.extras());
        if (wanted.equals(copied) && subjects.equals(copiedSubjects) && extras.equals(copiedExtras)) {
            reserve(reserved);
            return;
        }
        Set<SchemaVersion> missing = new HashSet<>(wanted);
        missing.removeIf(version -> copied.contains(version)
                && Objects.equals(
                        extras.guids().get(version.id()), copiedExtras.guids().get(version.id())));
        try {
            Map<String, SubjectSummary> present = new HashMap<>();
            var own = Workers.await(target.exportSubjects());
            own.content().forEach(subject -> present.put(subject.subject(), subject));
            var normalize =
                    new NormalizeCopy(index.extras().normalize(), own.extras().normalize(), mirrors, report);
            Map<String, SubjectSummary> settings = settings(index, subjects, present, normalize);
            var run = new SchemaImport(
                    target, settings, reserved, extras.withNormalize(normalize.imported()), mirrors, report);
            if (!missing.isEmpty()) {
                source.read(part -> part.versions().forEach(version -> {
                    SchemaVersion indexed = index.versions().get(VersionKey.of(version));
                    if (indexed != null) {
                        copiesOf(indexed, referenced).stream()
                                .filter(missing::remove)
                                .forEach(copy -> run.add(renamed(version, copy.subject())));
                    }
                }));
            }
            run.finish();
            if (mirrors) {
                unsetLevels(settings, present);
                normalize.unsetRemoved(target);
                reportExtraVersions(index, subjects.keySet(), present.values());
            }
        } catch (ThalwegException e) {
            throw explain(e);
        }
        report.noteIfContinuous(
                "the target accepts no new schemas from applications until a run with --until-end completes,"
                        + " or until `thalweg cluster promote`");
        wanted.removeAll(missing);
        copied = wanted;
        copiedSubjects = subjects;
        copiedExtras = extras;
        copiedIds = wanted.stream().map(SchemaVersion::id).collect(Collectors.toSet());
        reservedId = Math.max(reservedId, reserved);
    }

    private static SchemaExtras extrasOf(
            Set<SchemaVersion> versions, Map<String, SubjectSummary> subjects, SchemaExtras all) {
        Set<Integer> ids = versions.stream().map(SchemaVersion::id).collect(Collectors.toCollection(HashSet::new));
        var guids = new HashMap<>(all.guids());
        guids.keySet().retainAll(ids);
        ids.retainAll(all.countingWriters());
        Map<String, Boolean> normalize = new HashMap<>();
        subjects.values().forEach(subject -> normalize.computeIfAbsent(subject.subject(), all.normalize()::get));
        return new SchemaExtras(normalize, guids, ids);
    }

    /** Returns whether the source could have assigned this id, and this run has not copied it. For any thread. */
    public boolean mayLack(int id) {
        return id > 0 && id - highestId <= MAX_ID_DISTANCE && !copiedIds.contains(id);
    }

    /** Keeps the target from assigning the ids up to this one, which would misread copied records that have them. */
    public void reserve(int id) {
        if (id > reservedId) {
            Workers.await(target.importSchemas(List.of(), List.of(), id));
            reservedId = id;
        }
    }

    /** Keeps the target from assigning the ids of schemas that the source may have and cannot show. */
    public void reserveUnseen() {
        reserve(afterUnseen(highestId));
    }

    /** Skips the ids and versions that a standby's source may have assigned. A repetition only skips more. */
    static void skipAfterOwn(SchemaAdmin target, LostNumbers lost, CopyReport report) {
        var own = Workers.await(target.exportSubjects());
        Map<String, SubjectSummary> settings = new HashMap<>();
        own.content().stream()
                .filter(subject -> subject.highestVersion() > 0)
                .forEach(subject -> settings.put(
                        subject.subject(),
                        SubjectSummary.forImport(
                                subject.subject(), null, null, lost.highestSchemaVersion(subject.highestVersion()))));
        int highest = Workers.await(target.exportSchemas("")).highestId();
        new SchemaImport(target, settings, lost.highestSchemaId(highest), SchemaExtras.NONE, false, report).finish();
    }

    /** Opens the registry of a standby whose mirrors are fenced. */
    public static void promote(SchemaAdmin target) {
        if (Workers.await(target.config(GLOBAL)).effectiveMode() == SchemaMode.IMPORT) {
            Workers.await(target.setMode(GLOBAL, null, false));
        }
    }

    private static int afterUnseen(int id) {
        return id + Math.min(UNSEEN_IDS, (Integer.MAX_VALUE - id) / 2);
    }

    private List<SchemaVersion> copiesOf(SchemaVersion version, Set<VersionKey> referenced) {
        List<SchemaVersion> copies = new ArrayList<>();
        if (referenced.contains(VersionKey.of(version))) {
            copies.add(version);
        }
        if (choice.hasSubject(version.subject())) {
            copies.add(renamed(version, targetName(version.subject())));
        }
        return copies;
    }

    private static SchemaVersion renamed(SchemaVersion version, String subject) {
        return new SchemaVersion(subject, version.version(), version.id(), version.schema(), version.deleted());
    }

    private String targetName(String subject) {
        return TopicChoice.topicOf(subject) == null ? subject : prefix + subject;
    }

    /** Returns the source's subjects by their names in the target. */
    private Map<String, SubjectSummary> select(SchemaIndex index, Set<VersionKey> referenced) {
        Map<String, SubjectSummary> selected = new HashMap<>();
        referenced.forEach(key -> selected.computeIfAbsent(key.subject(), index.subjects()::get));
        index.subjects().forEach((name, subject) -> {
            if (!name.equals(GLOBAL) && choice.hasSubject(name)) {
                selected.put(targetName(name), subject);
            }
        });
        if (!selected.isEmpty() || choice.named().isEmpty()) {
            selected.computeIfAbsent(GLOBAL, index.subjects()::get);
        }
        return selected;
    }

    private Map<String, SubjectSummary> settings(
            SchemaIndex index,
            Map<String, SubjectSummary> subjects,
            Map<String, SubjectSummary> present,
            NormalizeCopy normalize) {
        Map<String, SubjectSummary> settings = new HashMap<>();
        boolean partial = new ClusterSchemas(target).hasHiddenSubjects();
        subjects.forEach((name, source) -> {
            SubjectSummary own = present.get(name);
            boolean unused = own == null
                    ? mirrors || !partial || maySetUp(name, source, index)
                    : own.versions() == 0 && own.compatibility() == null && own.mode() == null;
            if (!name.equals(GLOBAL)) {
                normalize.add(source.subject(), name, unused || mirrors);
            }
            // A subject's own READWRITE would override the global IMPORT.
            boolean withMode = mirrors ? source.mode() == SchemaMode.READONLY : source.mode() != SchemaMode.IMPORT;
            settings.put(
                    name,
                    SubjectSummary.forImport(
                            name,
                            unused || mirrors ? source.compatibility() : null,
                            unused && withMode ? source.mode() : null,
                            highestVersion(source, own)));
        });
        settings.put(GLOBAL, globalSettings(index, present, partial, normalize));
        return settings;
    }

    /** A subject that the target has in full was not lost, or an earlier attempt has skipped its versions. */
    private int highestVersion(SubjectSummary source, @Nullable SubjectSummary own) {
        int known = source.highestVersion();
        return lost == null || (own != null && own.highestVersion() >= known)
                ? known
                : lost.highestSchemaVersion(known);
    }

    /** A subject that the target does not list may still exist there, if the user may not describe it. */
    private boolean maySetUp(String name, SubjectSummary source, SchemaIndex index) {
        try {
            if (source.compatibility() != null
                    || source.mode() != null
                    || index.extras().normalize().containsKey(source.subject())) {
                Workers.await(target.config(name));
            }
            return true;
        } catch (ThalwegException e) {
            if (e.reason() != ErrorReason.FORBIDDEN) {
                throw e;
            }
            report.note(
                    "the level and mode of subject " + Words.printable(name) + " are not copied: " + e.getMessage());
            return false;
        }
    }

    /** The global level is not copied if that would change the rules for the target's own subjects. */
    private SubjectSummary globalSettings(
            SchemaIndex index, Map<String, SubjectSummary> present, boolean partial, NormalizeCopy normalize) {
        SubjectSummary own = requireNonNull(present.get(GLOBAL));
        SubjectSummary source = index.subjects().getOrDefault(GLOBAL, SubjectSummary.forImport(GLOBAL, null, null, 0));
        boolean adopts = !partial
                && (mirrors
                        ? index.subjects().keySet().containsAll(present.keySet())
                        : present.size() == 1 && own.compatibility() == null);
        if (!adopts && level(source) != level(own)) {
            report.note("the global compatibility level " + level(source) + " is not copied, because the target's"
                    + " registry is already in use with " + level(own));
        }
        normalize.add(GLOBAL, GLOBAL, adopts);
        SchemaMode mode = null;
        if (mirrors && own.mode() != SchemaMode.READONLY) {
            mode = SchemaMode.IMPORT;
        } else if (adopts && own.mode() == null && source.mode() == SchemaMode.READONLY) {
            mode = SchemaMode.READONLY;
        }
        return SubjectSummary.forImport(GLOBAL, (adopts ? source : own).compatibility(), mode, 0);
    }

    private static Compatibility level(SubjectSummary global) {
        return requireNonNullElse(global.compatibility(), Compatibility.BACKWARD_TRANSITIVE);
    }

    /** An import can only set levels. */
    private void unsetLevels(Map<String, SubjectSummary> settings, Map<String, SubjectSummary> present) {
        settings.forEach((name, wanted) -> {
            if (wanted.compatibility() == null
                    && present.getOrDefault(name, wanted).compatibility() != null) {
                try {
                    Workers.await(target.setCompatibility(name, null));
                } catch (ThalwegException e) {
                    CopyReport.rethrowOutage(e);
                    report.note("the target keeps a compatibility level that the source has unset: " + e.getMessage());
                }
            }
        });
    }

    private void reportExtraVersions(SchemaIndex index, Set<String> selected, Collection<SubjectSummary> present) {
        for (SubjectSummary own : present) {
            if (own.versions() > 0
                    && selected.contains(own.subject())
                    && !index.versions().containsKey(new VersionKey(own.subject(), own.latestVersion()))) {
                report.note("version " + own.latestVersion() + " of subject " + Words.printable(own.subject())
                        + " exists only in the target, and is kept");
            }
        }
    }

    /** Whether this run has imported anything. */
    public boolean isInUse() {
        return !copiedSubjects.isEmpty();
    }

    /** Sets the mode IMPORT again, which the last run of another mirror may have ended. */
    public void keepImporting() {
        if (isInUse() && mode() == SchemaMode.READWRITE) {
            Workers.await(target.setMode(GLOBAL, SchemaMode.IMPORT, true));
        }
    }

    /** Lets applications register schemas in the target. */
    public void endImport() {
        if (isInUse() && mode() == SchemaMode.IMPORT) {
            Workers.await(target.setMode(GLOBAL, null, false));
        }
    }

    private SchemaMode mode() {
        return Workers.await(target.config(GLOBAL)).effectiveMode();
    }

    private static RuntimeException explain(ThalwegException failure) {
        String remedy = switch (failure.reason()) {
            case SCHEMA_CONFLICT ->
                "records contain schema ids, so the ids cannot change; use another target, or delete"
                        + " the conflicting version permanently in the target and, if its id conflicts and no"
                        + " record there has it, run `thalweg schema release ID`";
            case SCHEMA_INVALID -> "skip the subject or its topic with --exclude";
            default -> null;
        };
        return remedy == null
                ? failure
                : new CommandFailure(
                        ExitCode.REFUSED,
                        failure.reason().name(),
                        "cannot copy the schemas: " + failure.getMessage(),
                        remedy + "; or copy only the records with --without-schemas");
    }
}
