package io.thalweg.objectstore;

import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Environment variables. An empty variable counts as unset. */
record Environment(Map<String, String> variables) {

    @Nullable
    String variable(String name) {
        String value = variables.get(name);
        return value == null || value.isEmpty() ? null : value;
    }

    Optional<String> first(String name, String otherName) {
        return Optional.ofNullable(variable(name)).or(() -> Optional.ofNullable(variable(otherName)));
    }

    /** Variables may hold secrets. */
    @Override
    public String toString() {
        return "Environment";
    }
}
