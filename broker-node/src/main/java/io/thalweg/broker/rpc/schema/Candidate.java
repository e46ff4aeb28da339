package io.thalweg.broker.rpc.schema;

import static io.thalweg.broker.rpc.schema.SchemaRequests.rejected;
import static java.util.Objects.requireNonNull;

import io.thalweg.broker.schema.SchemaChecker;
import io.thalweg.broker.schema.SchemaFormat;
import io.thalweg.broker.schema.SchemaSource;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.codec.hash.HashFunction;
import io.thalweg.metadata.command.SchemaError;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.schema.CompressedText;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.SchemaLink;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.SubjectVersion;
import io.thalweg.proto.v1.SchemaDefinition;
import io.thalweg.proto.v1.SchemaReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The schema of a request, with its references resolved in an image. Used within one task of the pool. */
final class Candidate {

    private static final int MAX_REFERENCES = 1_000;
    private static final int MAX_REFERENCE_BYTES = 64 << 10;

    private final SchemaImage image;
    private final SchemaChecker checker;
    private final SchemaType type;
    private final String text;
    private final List<SchemaLink> links;
    private final int depth;
    private @Nullable ParsedSchema parsed;

    Candidate(SubjectAccess access, SchemaChecker checker, SchemaDefinition schema) {
        this(access.image(), checker, authorized(access, schema));
    }

    /** Does not check the permission to read the references. */
    Candidate(SchemaImage image, SchemaChecker checker, SchemaDefinition schema) {
        this.image = image;
        this.checker = checker;
        this.type = SchemaRequests.type(schema);
        this.text = schema.getText();
        List<SchemaReference> references = schema.getReferencesList();
        if (references.size() > MAX_REFERENCES
                || references.stream()
                                .mapToLong(SchemaReference::getSerializedSize)
                                .sum()
                        > MAX_REFERENCE_BYTES) {
            throw invalid("A schema may have %d references, of %d bytes in total."
                    .formatted(MAX_REFERENCES, MAX_REFERENCE_BYTES));
        }
        this.links =
                references.stream().map(each -> resolve(image, each)).distinct().toList();
        if (links.stream().map(SchemaLink::name).distinct().count() < links.size()) {
            throw invalid("Two references have the same name.");
        }
        this.depth = links.stream()
                .mapToInt(link -> requireNonNull(image.schema(link.id())).depth() + 1)
                .max()
                .orElse(0);
        if (depth > ParsedSchema.MAX_DEPTH) {
            throw invalid("The references form a chain of more than " + ParsedSchema.MAX_DEPTH + " schemas.");
        }
    }

    /** A reference makes its target readable, so the caller must be able to read it already. */
    private static SchemaDefinition authorized(SubjectAccess access, SchemaDefinition schema) {
        schema.getReferencesList().forEach(each -> access.requireVersion(each.getSubject(), each.getVersion()));
        return schema;
    }

    private static SchemaLink resolve(SchemaImage image, SchemaReference reference) {
        String subject = reference.getSubject();
        SubjectVersion target = reference.getVersion() == SchemaRequests.LATEST
                ? image.newestFirst(subject, false).findFirst().orElse(null)
                : image.version(subject, reference.getVersion());
        if (target == null) {
            throw invalid(
                    "The reference '%s' names version %d of subject '%s', which does not exist. Register it first."
                            .formatted(reference.getName(), reference.getVersion(), subject));
        }
        return new SchemaLink(reference.getName(), subject, target.number(), target.id());
    }

    private static CompletionException invalid(String message) {
        return rejected(SchemaError.INVALID_SCHEMA, message);
    }

    /** The form in which the schema is registered. */
    StoredSchema stored(boolean normalize) {
        return stored(normalize, false);
    }

    /** @param bySetting normalizes the text, but keeps the message indexes, because the writer does not know of it */
    StoredSchema stored(boolean normalize, boolean bySetting) {
        String normalized = (normalize ? parsed().forNormalizingWriter() : parsed()).normalized();
        String printed = normalize || bySetting ? normalized : parsed().text();
        StoredSchema schema = stored(printed, printed, normalized);
        return !normalize && countsMapEntries() ? schema.withCountingWriters() : schema;
    }

    /** Whether the text was imported in another layout than that in which this registry prints it. */
    static boolean isForeign(StoredSchema schema) {
        return !hash(schema.type(), schema.text(), schema.references()).equals(schema.hash());
    }

    /** Release 0.4.0 stored explicit map entries also for writers whose message indexes skip them. */
    static boolean hasMixedWriters(StoredSchema schema) {
        return schema.type() == SchemaType.PROTOBUF
                && !schema.hasCountingWriters()
                && schema.text().contains("option map_entry = true;")
                && !isForeign(schema);
    }

    boolean countsMapEntries() {
        return !parsed().forNormalizingWriter().text().equals(parsed().text());
    }

    private StoredSchema stored(String kept, String printed, String normalized) {
        return new StoredSchema(type, CompressedText.of(kept), links, hash(printed), hash(normalized), depth);
    }

    /** An import keeps the text, unless that is a descriptor in base64 or starts with a byte-order mark. */
    StoredSchema imported() {
        String printed = parsed().text();
        return stored(isDescriptor() || text.startsWith("\uFEFF") ? printed : text, printed, parsed().normalized());
    }

    /** The form of an imported schema that cannot be parsed. */
    StoredSchema unparsed() {
        return stored(text, text, text);
    }

    /** Compares without parsing, so the result does not depend on the version of a library. */
    boolean isVerbatim(StoredSchema other) {
        return type == other.type() && links.equals(other.references()) && text.equals(other.text());
    }

    SchemaType type() {
        return type;
    }

    String text() {
        return text;
    }

    List<SchemaLink> links() {
        return links;
    }

    boolean hasReferencesOf(StoredSchema other) {
        return Set.copyOf(links).equals(Set.copyOf(other.references()));
    }

    EqualVersions in(String subject, boolean matchEqual, boolean includeDeleted) {
        return new EqualVersions(image, checker, this, subject, matchEqual, includeDeleted);
    }

    boolean isDescriptor() {
        return type == SchemaType.PROTOBUF && !text.contains(";") && !text.contains("{");
    }

    /** Returns why the subject, with its present settings, would reject this schema as a new version. */
    List<String> problems(String subject) {
        List<String> problems = keyProblems(subject);
        return problems.isEmpty() ? problems(subject, image.compatibility(subject)) : problems;
    }

    /** A serialized key contains its schema id, so even a compatible version changes its partition and identity. */
    List<String> keyProblems(String subject) {
        boolean movesKeys = subject.endsWith("-key")
                && image.subject(subject).config().compatibility() == null
                && image.compatibility(subject) != SchemaConfig.Compatibility.NONE
                && image.newestFirst(subject, false).findAny().isPresent();
        if (!movesKeys) {
            return List.of();
        }
        return List.of("a new key schema changes the bytes of every key, so ordering, compaction and lookups treat"
                + " it as another key; keep the registered schema, or accept this with `thalweg schema config "
                + subject + " --compatibility none`, or with a stricter level");
    }

    /** Returns the problems with the newest version that has any, among those that the level covers. */
    List<String> problems(String subject, SchemaConfig.Compatibility level) {
        return image.newestFirst(subject, false)
                .limit(level.transitive() ? Long.MAX_VALUE : 1)
                .map(version -> problems(version, level))
                .filter(problems -> !problems.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    List<String> problems(SubjectVersion version, SchemaConfig.Compatibility level) {
        ParsedSchema next = parsed();
        List<String> problems = new ArrayList<>();
        if (level == SchemaConfig.Compatibility.NONE) {
            return problems;
        }
        ParsedSchema old = parse(image, checker, version.id());
        if (level.newReadsOld()) {
            checker.check(next, old)
                    .forEach(each ->
                            problems.add(each + " (reader: the new schema, writer: version " + version.number() + ")"));
        }
        if (level.oldReadsNew()) {
            checker.check(old, next)
                    .forEach(each ->
                            problems.add(each + " (reader: version " + version.number() + ", writer: the new schema)"));
        }
        return problems;
    }

    static SchemaSource source(SchemaImage image, int id) {
        StoredSchema schema = requireNonNull(image.schema(id));
        return new Source(image, schema.type(), schema::text, schema.references());
    }

    /** Parses a registered schema. */
    static ParsedSchema parse(SchemaImage image, SchemaChecker checker, int id) {
        try {
            return checker.parse(source(image, id));
        } catch (SchemaException e) {
            throw e.kind() == SchemaException.Kind.INVALID
                    ? invalid("The registered schema " + id + " cannot be parsed: " + e.getMessage())
                    : e;
        }
    }

    /** Returns why the schema is invalid, or null if it is valid. */
    @Nullable
    SchemaException parseError() {
        try {
            parsed();
            return null;
        } catch (SchemaException e) {
            if (e.kind() != SchemaException.Kind.INVALID) {
                throw e;
            }
            return e;
        }
    }

    ParsedSchema parsed() {
        if (parsed == null) {
            parsed = checker.parse(new Source(image, type, () -> text, links));
        }
        return parsed;
    }

    UUID hash(String printed) {
        return hash(type, printed, links);
    }

    /** The hash is stored, so its input must never change. The order of the references does not count. */
    private static UUID hash(SchemaType type, String printed, List<SchemaLink> links) {
        StringBuilder input = new StringBuilder(type.name());
        Consumer<String> field =
                value -> input.append(':').append(value.length()).append(':').append(value);
        field.accept(printed);
        links.stream()
                .sorted(Comparator.comparing(SchemaLink::name))
                .forEach(link -> List.of(link.name(), link.subject(), Integer.toString(link.version()))
                        .forEach(field));
        ByteBuffer hash = ByteBuffer.wrap(HashFunction.SHA_256.hash(input.toString()));
        return new UUID(hash.getLong(), hash.getLong());
    }

    private record Source(SchemaImage image, SchemaType type, Supplier<String> content, List<SchemaLink> links)
            implements SchemaSource {

        @Override
        public SchemaFormat format() {
            return SchemaFormat.valueOf(type.name());
        }

        @Override
        public String text() {
            return content.get();
        }

        @Override
        public Map<String, SchemaSource> references() {
            Map<String, SchemaSource> references = new LinkedHashMap<>();
            links.forEach(link -> references.put(link.name(), source(image, link.id())));
            return references;
        }
    }
}
