package io.thalweg.cli.payload;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How the user resolves Protobuf message indexes that have two meanings.
 *
 * @param preferred the full name of the message to choose
 * @param entriesCounted by schema id, whether the writers count map entries; takes precedence
 */
public record MessageChoice(@Nullable String preferred, Map<Integer, Boolean> entriesCounted) {
    public static final MessageChoice NONE = new MessageChoice(null, Map.of());
}
