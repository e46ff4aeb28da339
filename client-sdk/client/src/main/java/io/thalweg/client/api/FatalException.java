package io.thalweg.client.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Indicates that this client, producer or consumer cannot continue. Close it and create a new one. */
public final class FatalException extends ThalwegException {
    public FatalException(ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        super(reason, message, details, cause);
    }
}
