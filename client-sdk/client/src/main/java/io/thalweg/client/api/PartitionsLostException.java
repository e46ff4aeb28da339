package io.thalweg.client.api;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Indicates that a commit failed because the member no longer owns the partitions. Other members reprocess the records
 * since the last commit. Continue polling: the consumer rejoins its group automatically.
 */
public final class PartitionsLostException extends RejectedException {
    public PartitionsLostException(
            ErrorReason reason, String message, Map<String, String> details, @Nullable Throwable cause) {
        super(reason, message, details, cause);
    }
}
