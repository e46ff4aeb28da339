package io.thalweg.client.api.admin.reassignment;

import java.util.List;

/**
 * The result of starting or cancelling a reassignment, or of a dry run.
 *
 * @param move the original and the target replicas
 * @param changed false if the partition already had the requested state
 * @param warnings warnings for the operator
 */
public record ReassignmentOutcome(PartitionMove move, boolean changed, List<String> warnings) {
    public ReassignmentOutcome {
        warnings = List.copyOf(warnings);
    }
}
