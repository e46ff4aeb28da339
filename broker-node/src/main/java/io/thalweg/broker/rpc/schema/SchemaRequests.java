package io.thalweg.broker.rpc.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.Replies;
import io.thalweg.metadata.command.SchemaError;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.metadata.model.schema.SubjectVersion;
import io.thalweg.proto.v1.SchemaDefinition;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** Validates the fields of requests. A rejection is thrown so that it fails the future of the call. */
final class SchemaRequests {
    static final int LATEST = -1;
    static final int MAX_NAME_BYTES = 512;

    private SchemaRequests() {}

    static CompletionException rejected(SchemaError error, String message) {
        return rejected(Replies.failure(error.rejection(message)));
    }

    static CompletionException rejected(Failure failure) {
        return new CompletionException(new RejectedException(failure));
    }

    static void checkSubject(String subject) {
        if (subject.isBlank()
                || subject.getBytes(UTF_8).length > MAX_NAME_BYTES
                || subject.chars().anyMatch(Character::isISOControl)) {
            throw rejected(
                    SchemaError.INVALID_SUBJECT,
                    "A subject must have 1 to " + MAX_NAME_BYTES + " bytes, and no control characters.");
        }
        if (subject.startsWith(":.")) {
            throw rejected(
                    SchemaError.INVALID_SUBJECT,
                    "Subject '" + subject + "' names a context, and contexts are not supported.");
        }
    }

    static SchemaType type(SchemaDefinition schema) {
        return Objects.requireNonNullElse(
                constant(SchemaType.values(), schema.getType(), SchemaError.INVALID_SCHEMA, "schema type"),
                SchemaType.AVRO);
    }

    /** An empty setting is unset. */
    static SchemaConfig config(String compatibility, String mode) {
        return new SchemaConfig(
                constant(
                        SchemaConfig.Compatibility.values(),
                        compatibility,
                        SchemaError.INVALID_COMPATIBILITY,
                        "compatibility level"),
                constant(SchemaConfig.Mode.values(), mode, SchemaError.INVALID_MODE, "mode"));
    }

    private static <E extends Enum<E>> @Nullable E constant(E[] values, String name, SchemaError error, String kind) {
        return name.isEmpty()
                ? null
                : Arrays.stream(values)
                        .filter(value -> value.name().equalsIgnoreCase(name))
                        .findAny()
                        .orElseThrow(() -> rejected(
                                error,
                                "The " + kind + " must be one of " + Arrays.toString(values) + ", not '" + name
                                        + "'."));
    }

    /** Returns an existing version; {@code number} may be {@link #LATEST}. */
    static SubjectVersion version(SchemaImage image, String subject, int number, boolean includeDeleted) {
        if (number < 1 && number != LATEST) {
            throw rejected(
                    SchemaError.INVALID_VERSION,
                    "A version must be positive, or -1 for the latest, not " + number + ".");
        }
        SubjectVersion latest = latest(image, subject, includeDeleted);
        SubjectVersion found = number == LATEST ? latest : image.version(subject, number);
        if (found == null || (found.deleted() && !includeDeleted)) {
            throw rejected(
                    SchemaError.VERSION_NOT_FOUND, "Version " + number + " not found in subject '" + subject + "'.");
        }
        return found;
    }

    static SubjectVersion latest(SchemaImage image, String subject, boolean includeDeleted) {
        return image.newestFirst(subject, includeDeleted)
                .findFirst()
                .orElseThrow(() -> rejected(SchemaError.SUBJECT_NOT_FOUND, "Subject '" + subject + "' not found."));
    }
}
