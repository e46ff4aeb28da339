package io.thalweg.broker.rpc.schema;

import io.thalweg.broker.schema.SchemaChecker;
import io.thalweg.broker.schema.format.ParsedSchema;
import io.thalweg.broker.schema.format.SchemaException;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.metadata.model.schema.StoredSchema;
import io.thalweg.metadata.model.schema.SubjectVersion;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Searches a subject for the version that equals a candidate. The closest match wins, and then the newest. */
record EqualVersions(
        SchemaImage image, SchemaChecker checker, Candidate candidate, String subject, boolean includeDeleted) {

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
        boolean ordered = candidate.type() == SchemaType.JSON && !normalize;
        return exact(form.text())
                .or(() -> form.text().equals(candidate.parsed().text()) ? exact(candidate.text()) : Optional.empty())
                .or(() -> ordered ? Optional.empty() : reordered(form).or(() -> reparsed(form)));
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
        return versions(each -> each.normalizedHash().equals(hash)).findFirst();
    }

    /** Covers what the stored hashes miss: inlined references, and the normalized layout of 0.4.0. */
    private Optional<SubjectVersion> reparsed(ParsedSchema form) {
        boolean mayInline =
                candidate.type() == SchemaType.AVRO && candidate.links().isEmpty();
        if (!mayInline && !form.hadOtherNormalForm()) {
            return Optional.empty();
        }
        String wanted = form.normalized();
        long limit = checker.parsedChars() + MAX_PARSED_CHARS;
        return versions(each -> each.type() == candidate.type() && mayInline != candidate.hasReferencesOf(each))
                .limit(MAX_PARSED_VERSIONS)
                .takeWhile(version -> checker.parsedChars() < limit)
                .filter(version -> hasNormalForm(version, wanted))
                .findFirst();
    }

    private boolean hasNormalForm(SubjectVersion version, String wanted) {
        try {
            return checker.parse(Candidate.source(image, version.id()))
                    .inlined()
                    .normalized()
                    .equals(wanted);
        } catch (SchemaException e) {
            if (e.kind() == SchemaException.Kind.INVALID || e.kind() == SchemaException.Kind.TOO_LARGE) {
                return false;
            }
            throw e;
        }
    }

    private Stream<SubjectVersion> versions(Predicate<StoredSchema> test) {
        return image.newestFirst(subject, includeDeleted).filter(version -> test.test(image.schema(version)));
    }
}
