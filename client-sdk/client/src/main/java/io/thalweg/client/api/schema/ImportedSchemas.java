package io.thalweg.client.api.schema;

import java.util.List;

/**
 * The result of an import.
 *
 * @param added the number of versions that were new
 * @param warnings one for each new schema that the broker stored, but cannot parse, and for each omitted extra
 */
public record ImportedSchemas(int added, List<String> warnings) {
    public ImportedSchemas {
        warnings = List.copyOf(warnings);
    }
}
