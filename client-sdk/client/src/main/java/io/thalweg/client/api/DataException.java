package io.thalweg.client.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Indicates invalid data: a record that cannot be serialized or deserialized, or a corrupt batch. */
public non-sealed class DataException extends ThalwegException {
    public DataException(ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        super(reason, message, details, cause);
    }
}
