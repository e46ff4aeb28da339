package io.thalweg.client.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Indicates that the request cannot succeed until the call, the topic or the cluster is changed. */
public non-sealed class RejectedException extends ThalwegException {
    public RejectedException(
            ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        super(reason, message, details, cause);
    }
}
