package io.thalweg.serde.protobuf;

import java.util.Map;

/**
 * How the application resolves message indexes that have two meanings.
 *
 * @param acceptsAmbiguous whether the serde's own message is chosen
 * @param entriesCounted by schema id, whether the writers count map entries; takes precedence
 */
record IndexChoice(boolean acceptsAmbiguous, Map<Integer, Boolean> entriesCounted) {
    static final IndexChoice NONE = new IndexChoice(false, Map.of());
}
