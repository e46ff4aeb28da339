package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.command.SchemaError;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.image.SchemaEdit;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.SchemaLimits;
import io.thalweg.metadata.model.schema.SchemaLink;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.Subject;
import io.thalweg.metadata.model.schema.SubjectVersion;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies one change of the schema registry, completely or not at all. It compares hashes and never parses, so voters
 * with different versions of a schema library still agree. A repeated change is accepted while it is in effect.
 */
final class ChangeSchemasHandler {
    private final long index;
    private final SchemaImage base;
    private final SchemaEdit edit;
    private long nextSequence;

    private ChangeSchemasHandler(SchemaImage base, long index) {
        this.index = index;
        this.base = base;
        this.edit = new SchemaEdit(base);
        this.nextSequence = index * SchemaLimits.MAX_IMPORT_ENTRIES;
    }

    static CommandReply handle(ImageEdit image, Command.ChangeSchemas command) {
        if (image.counters().featureLevel() < FeatureLevel.SCHEMAS) {
            return FinaliseFeaturesHandler.notFinalised("the schema registry", FeatureLevel.SCHEMAS);
        }
        String extension = extensionIn(command.change());
        if (extension != null && image.counters().featureLevel() < FeatureLevel.EXTENDED_SCHEMAS) {
            return FinaliseFeaturesHandler.notFinalised(extension, FeatureLevel.EXTENDED_SCHEMAS);
        }
        var handler = new ChangeSchemasHandler(image.schemas(), image.index());
        CommandReply reply = handler.apply(command.change());
        if (!reply.accepted() || !handler.edit.differsFrom(image.schemas())) {
            return reply;
        }
        SchemaImage next = handler.current();
        // The global settings must remain changeable in a full registry.
        boolean global = command.change() instanceof SchemaChange.Configure change
                && change.subject().equals(Subject.GLOBAL);
        if (next.usage() > 1 && next.bytes() > image.schemas().bytes() && !global) {
            return SchemaError.NOT_PERMITTED.rejection("The schema registry is full: its limits are "
                    + SchemaLimits.MAX_VERSIONS + " versions and " + (SchemaLimits.MAX_BYTES >> 20)
                    + " MiB. Permanently delete versions that no record uses.");
        }
        image.schemas(next);
        return reply;
    }

    /** Names a part of the change that release 0.4.0 would ignore; null if there is none. */
    private static @Nullable String extensionIn(SchemaChange change) {
        boolean normalize = change instanceof SchemaChange.Configure configure
                && configure.config().normalize() != null;
        if (change instanceof SchemaChange.Import all) {
            if (all.releasedId() != null) {
                return "the release of a schema id";
            }
            if (all.undeletes()) {
                return "the import of a soft-deleted version";
            }
            if (all.schemas().values().stream().anyMatch(schema -> schema.sourceGuid() != null)) {
                return "the import of a GUID";
            }
            normalize =
                    all.subjects().stream().anyMatch(subject -> subject.config().normalize() != null);
        }
        return normalize ? "the setting 'normalize'" : null;
    }

    private CommandReply apply(SchemaChange change) {
        return switch (change) {
            case SchemaChange.Register register -> register(register);
            case SchemaChange.Delete delete -> delete(delete);
            case SchemaChange.Configure configure -> configure(configure);
            case SchemaChange.Import all -> importAll(all);
        };
    }

    private CommandReply register(SchemaChange.Register change) {
        String name = change.subject();
        StoredSchema schema = change.schema();
        if (base.find(name, schema.hash()).isPresent()) {
            return CommandReply.done();
        }
        if (base.mode(name) != SchemaConfig.Mode.READWRITE) {
            return SchemaRejections.wrongMode(base, name);
        }
        Subject subject = base.subject(name);
        boolean comparedVersions = change.checked() != SchemaConfig.Compatibility.NONE;
        if (change.checked() != base.loggedCompatibility(name)
                || (comparedVersions && subject.revision() != change.revision())) {
            return stale(name);
        }
        for (SchemaLink link : schema.references()) {
            SubjectVersion target = base.version(link.subject(), link.version());
            if (target != null && target.deleted()) {
                return SchemaError.INVALID_SCHEMA.rejection(
                        "The schema references " + target.describe() + ", which is deleted.");
            }
        }
        int id = base.ids(schema.hash()).findFirst().orElse(base.highestId() + 1);
        if (id > base.highestId() && base.mode(Subject.GLOBAL) == SchemaConfig.Mode.IMPORT) {
            return SchemaError.NOT_PERMITTED.rejection("The registry is in the mode IMPORT, and a new id could conflict"
                    + " with an imported one. Register the schema in the source, or end the import first.");
        }
        return add(new SubjectVersion(name, subject.highestVersion() + 1, id, false, 0), schema);
    }

    private CommandReply add(SubjectVersion version, StoredSchema schema) {
        if (version.id() < 0 || version.number() < 1 || version.subject().isEmpty()) {
            return SchemaError.NOT_PERMITTED.rejection("Cannot add " + version.describe() + " with the id "
                    + version.id() + ": the id or the version is negative, or has passed the maximum of "
                    + Integer.MAX_VALUE + ".");
        }
        SchemaImage now = current();
        for (SchemaLink link : schema.references()) {
            SubjectVersion target = now.version(link.subject(), link.version());
            if (target == null || target.id() != link.id()) {
                return stale(link.subject());
            }
        }
        Subject subject = now.subject(version.subject());
        edit.add(version.id(), schema);
        edit.add(new SubjectVersion(subject.name(), version.number(), version.id(), version.deleted(), nextSequence++));
        update(subject, subject.config(), version.number());
        return CommandReply.done();
    }

    private CommandReply delete(SchemaChange.Delete change) {
        Subject subject = base.subject(change.subject());
        boolean all = change.version() == SchemaChange.Delete.ALL;
        Predicate<SubjectVersion> selected =
                each -> each.subject().equals(subject.name()) && (all || each.number() == change.version());
        Predicate<SubjectVersion> present = each -> change.permanent() || !each.deleted();
        List<SubjectVersion> versions =
                base.versions(subject.name()).filter(selected.and(present)).toList();
        if (versions.isEmpty()) {
            return CommandReply.done();
        }
        if (subject.revision() != change.revision()) {
            return stale(subject.name());
        }
        if (base.mode(subject.name()) == SchemaConfig.Mode.READONLY) {
            return SchemaRejections.wrongMode(base, subject.name());
        }
        for (SubjectVersion version : versions) {
            if (change.permanent() && !version.deleted()) {
                return (all ? SchemaError.SUBJECT_NOT_SOFT_DELETED : SchemaError.VERSION_NOT_SOFT_DELETED)
                        .rejection("Soft-delete " + version.describe() + " before you delete it permanently.");
            }
            Optional<Integer> referrer = base.referrers(version)
                    .filter(id -> base.versionsWithId(id).anyMatch(present.and(selected.negate())))
                    .findFirst();
            if (referrer.isPresent()) {
                return SchemaError.REFERENCED.rejection(
                        "The schema with the id " + referrer.get() + " references " + version.describe()
                                + ". Delete that schema" + (change.permanent() ? " permanently" : "") + " first.");
            }
        }
        versions.forEach(change.permanent() ? edit::remove : edit::softDelete);
        // Ending an import needs more permissions than a deletion.
        boolean resets = all && subject.config().mode() != SchemaConfig.Mode.IMPORT;
        update(subject, resets ? SchemaConfig.UNSET : subject.config(), 0);
        return CommandReply.done();
    }

    private CommandReply configure(SchemaChange.Configure change) {
        Subject subject = base.subject(change.subject());
        if (subject.config().equals(change.config())) {
            return CommandReply.done();
        }
        if (subject.revision() != change.revision()) {
            return stale(subject.name());
        }
        if (base.mode(subject.name()) == SchemaConfig.Mode.READONLY
                && subject.config().mode() == change.config().mode()) {
            return SchemaRejections.wrongMode(base, subject.name());
        }
        update(subject, change.config(), 0);
        return CommandReply.done();
    }

    private CommandReply importAll(SchemaChange.Import change) {
        if (change.versions().size() > SchemaLimits.MAX_IMPORT_ENTRIES) {
            return CommandReply.rejected(RejectionReason.INVALID_REQUEST, "the import has too many versions");
        }
        Integer released = change.releasedId();
        if (released != null) {
            CommandReply reply = release(released);
            if (!reply.accepted()) {
                return reply;
            }
        }
        for (SubjectVersion version : change.versions()) {
            StoredSchema schema = change.schemas().get(version.id());
            CommandReply reply = schema == null
                    ? CommandReply.rejected(RejectionReason.INVALID_REQUEST, version.describe() + " has no schema")
                    : importVersion(version, schema, change.undeletes());
            if (!reply.accepted()) {
                return reply;
            }
        }
        for (Subject imported : change.subjects()) {
            Subject subject = current().subject(imported.name());
            SchemaConfig config = imported.config().or(subject.config());
            if (!config.equals(subject.config()) || imported.highestVersion() > subject.highestVersion()) {
                update(subject, config, imported.highestVersion());
            }
        }
        edit.reserveIds(change.highestId());
        return CommandReply.done();
    }

    /** The highest id stays, so a registration never gets a released id. */
    private CommandReply release(int id) {
        if (base.schema(id) != null) {
            return SchemaError.NOT_PERMITTED.rejection(
                    "A schema has the id " + id + ". Permanently delete all its versions first.");
        }
        if (id < base.forgottenBelow() || id > base.highestId()) {
            return SchemaError.NOT_PERMITTED.rejection(
                    "The registry remembers no deleted schema with the id " + id + ".");
        }
        edit.removeTombstone(id);
        return CommandReply.done();
    }

    private CommandReply importVersion(SubjectVersion version, StoredSchema schema, boolean undeletes) {
        SchemaImage now = current();
        StoredSchema owner = now.schema(version.id());
        if (owner != null && !owner.hash().equals(schema.hash())) {
            return idConflict(version, "belongs to another schema");
        }
        if (owner == null && now.mayHaveHadAnother(version.id(), schema)) {
            String verb = now.tombstones().containsKey(version.id()) ? "belonged" : "may have belonged";
            return idConflict(version, verb + " to another schema, which was permanently deleted");
        }
        if (owner != null && schema.sourceGuid() != null) {
            if (owner.sourceGuid() != null && !owner.sourceGuid().equals(schema.sourceGuid())) {
                return idConflict(version, "has the GUID " + owner.sourceGuid());
            }
            edit.setSourceGuid(version.id(), schema.sourceGuid());
        }
        SubjectVersion existing = now.version(version.subject(), version.number());
        if (existing == null) {
            return add(version, schema);
        }
        if (existing.id() != version.id()) {
            return conflict(version, "it exists with the id " + existing.id() + " instead of " + version.id());
        }
        Subject subject = now.subject(version.subject());
        if (version.deleted() && !existing.deleted()) {
            edit.softDelete(existing);
            update(subject, subject.config(), 0);
        } else if (undeletes && existing.deleted() && !version.deleted()) {
            edit.undelete(existing);
            update(subject, subject.config(), 0);
        }
        return CommandReply.done();
    }

    private void update(Subject subject, SchemaConfig config, int version) {
        edit.put(new Subject(subject.name(), config, Math.max(subject.highestVersion(), version), index));
    }

    private SchemaImage current() {
        return edit.image(index);
    }

    private static CommandReply conflict(SubjectVersion version, String cause) {
        return SchemaError.NOT_PERMITTED.rejection("Cannot import " + version.describe() + ": " + cause
                + ". Import into an empty registry, or permanently delete the conflicting version if no record"
                + " and no running client uses it.");
    }

    private static CommandReply idConflict(SubjectVersion version, String cause) {
        return SchemaError.NOT_PERMITTED.rejection("Cannot import " + version.describe() + ": the id " + version.id()
                + " " + cause + ". Import into a cluster that has never used this id.");
    }

    private static CommandReply stale(String subject) {
        return CommandReply.rejected(
                RejectionReason.STALE_VERSION, "Subject '" + subject + "' was changed concurrently.");
    }
}
