package io.thalweg.metadata.model.schema;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The settings of a subject or of the registry. Null means unset. */
public record SchemaConfig(
        @Nullable Compatibility compatibility,
        @Nullable Mode mode,
        @Nullable Boolean normalize) {
    public static final SchemaConfig UNSET = new SchemaConfig(null, null);

    public SchemaConfig(@Nullable Compatibility compatibility, @Nullable Mode mode) {
        this(compatibility, mode, null);
    }

    /** Which versions must be able to read each other's data. */
    public enum Compatibility {
        NONE,
        BACKWARD,
        BACKWARD_TRANSITIVE,
        FORWARD,
        FORWARD_TRANSITIVE,
        FULL,
        FULL_TRANSITIVE;

        public boolean newReadsOld() {
            return this != NONE && this != FORWARD && this != FORWARD_TRANSITIVE;
        }

        public boolean oldReadsNew() {
            return this != NONE && this != BACKWARD && this != BACKWARD_TRANSITIVE;
        }

        /** Whether a schema is compared with all versions, not only the latest. */
        public boolean transitive() {
            return this == BACKWARD_TRANSITIVE || this == FORWARD_TRANSITIVE || this == FULL_TRANSITIVE;
        }
    }

    /** Which changes are allowed. */
    public enum Mode {
        READWRITE,
        READONLY,
        IMPORT
    }

    /** Takes the unset settings from {@code fallback}. */
    public SchemaConfig or(SchemaConfig fallback) {
        return new SchemaConfig(
                compatibility == null ? fallback.compatibility : compatibility,
                mode == null ? fallback.mode : mode,
                normalize == null ? fallback.normalize : normalize);
    }

    public SchemaConfig withNormalize(@Nullable Boolean value) {
        return new SchemaConfig(compatibility, mode, value);
    }

    /** Empty if unset. */
    public String compatibilityName() {
        return Objects.toString(compatibility, "");
    }

    /** Empty if unset. */
    public String modeName() {
        return Objects.toString(mode, "");
    }
}
