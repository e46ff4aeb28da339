package io.thalweg.broker.rpc.schema;

import io.thalweg.broker.schema.SchemaChecker;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.SubjectVersion;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Searches a subject for the version that equals a candidate. The closest match wins, and then the newest. */
record EqualVersions(
        SchemaImage image,
        SchemaChecker checker,
        Candidate candidate,
        String subject,
        boolean matchEqual,
        boolean includeDeleted) {

    // These bound the comparisons that must parse a registered version.
    static final int MAX_PARSED_VERSIONS = 100;
    static final int MAX_PARSED_CHARS = SchemaChecker.MAX_TEXT_BYTES;

    /** Returns a version with which the sender of the candidate may write records. */
    Optional<SubjectVersion> find(boolean normalize) {
        SchemaException error = candidate.parseError();
        if (error != null) {
            // An import can store a schema that cannot be parsed.
            return Optional.of(exact(candidate.text()).orElseThrow(() -> error));
        }
        ParsedSchema form = normalize ? candidate.parsed().forNormalizingWriter() : candidate.parsed();
        // The order of a JSON Schema's properties is that of the columns that connectors derive from it.
        boolean ordered =
                !normalize && !image.normalizes(subject) && (!matchEqual || candidate.type() == SchemaType.JSON);
        return exact(form.text())
                .or(() -> form.text().equals(candidate.parsed().text()) ? exact(candidate.text()) : Optional.empty())
                .or(() -> ordered ? Optional.empty() : reordered(form).or(() -> reparsed(form)));
    }

    /**
     * Like {@link #find}, but tolerates other message indexes where most senders are not affected by them, and would
     * otherwise fail. Deserializers include deleted versions, and write no index.
     */
    Optional<SubjectVersion> lookUp(boolean normalize) {
        Optional<SubjectVersion> found = find(normalize);
        if (candidate.parseError() != null || !candidate.countsMapEntries()) {
            return found.or(this::reorderedJson);
        } else if (!normalize) {
            // A descriptor finds the file that it was compiled from.
            return found.or(() -> candidate.isDescriptor() ? find(true) : normalizedElsewhere());
        } else if (includeDeleted) {
            return find(false).or(() -> found);
        }
        return found.or(
                () -> find(false).filter(version -> !image.schema(version).hasCountingWriters()));
    }

    /** The version that the sender found before a move, in a registry whose setting removed the explicit entries. */
    private Optional<SubjectVersion> normalizedElsewhere() {
        return image.normalizes(subject)
                ? find(true).filter(version -> Candidate.isForeign(image.schema(version)))
                : Optional.empty();
    }

    /** For a request that would otherwise fail. Its sender may come from a registry with the setting "normalize". */
    Optional<SubjectVersion> reorderedJson() {
        return matchEqual && candidate.type() == SchemaType.JSON ? reordered(candidate.parsed()) : Optional.empty();
    }

    /** Returns sentences to append if a lookup failed only because of message indexes; otherwise empty. */
    String advice(boolean normalize) {
        return !candidate.countsMapEntries()
                ? ""
                : find(!normalize)
                        .map(version -> " Version " + version.number()
                                + " differs only in its message indexes. To use it, set normalize.schemas=" + !normalize
                                + " in the serializer.")
                        .orElse("");
    }

    private Optional<SubjectVersion> exact(String text) {
        UUID hash = candidate.hash(text);
        return image.find(subject, hash)
                .or(() -> includeDeleted
                        ? versions(each -> each.hash().equals(hash)).findFirst()
                        : Optional.empty());
    }

    private Optional<SubjectVersion> reordered(ParsedSchema form) {
        UUID hash = candidate.hash(form.normalized());
        List<UUID> hashes = List.of(hash, StoredSchema.markCountingWriters(hash));
        return versions(each -> hashes.contains(each.normalizedHash())).findFirst();
    }

    /** Covers what the stored hashes miss: inlined references, other spellings, and the normalized layout of 0.4.0. */
    private Optional<SubjectVersion> reparsed(ParsedSchema form) {
        boolean mayInline = matchEqual
                && candidate.type() == SchemaType.AVRO
                && candidate.links().isEmpty();
        boolean mayDiffer = form.hadOtherNormalForm() || (matchEqual && form.hasOtherSpellings());
        if (!mayInline && !mayDiffer) {
            return Optional.empty();
        }

        Optional<String> wanted = comparisonForm(() -> form);
        long limit = checker.parsedChars() + MAX_PARSED_CHARS;
        return versions(each ->
                        each.type() == candidate.type() && (candidate.hasReferencesOf(each) ? mayDiffer : mayInline))
                .limit(MAX_PARSED_VERSIONS)
                .takeWhile(version -> checker.parsedChars() < limit)
                .filter(version -> wanted.isPresent()
                        && wanted.equals(comparisonForm(() -> checker.parse(Candidate.source(image, version.id())))))
                .findFirst();
    }

    private static Optional<String> comparisonForm(Supplier<ParsedSchema> schema) {
        try {
            return Optional.of(schema.get().comparisonForm());
        } catch (SchemaException e) {
            if (e.kind() == SchemaException.Kind.INVALID || e.kind() == SchemaException.Kind.TOO_LARGE) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Stream<SubjectVersion> versions(Predicate<StoredSchema> test) {
        return image.newestFirst(subject, includeDeleted).filter(version -> test.test(image.schema(version)));
    }
}
