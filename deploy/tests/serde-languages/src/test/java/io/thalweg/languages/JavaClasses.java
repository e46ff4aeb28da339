package io.thalweg.languages;

import java.time.OffsetDateTime;
import java.util.List;
import lombok.AllArgsConstructor;
import lombok.Builder;
import lombok.Data;
import lombok.NoArgsConstructor;
import lombok.Singular;
import lombok.Value;
import lombok.extern.jackson.Jacksonized;

public final class JavaClasses {
    private JavaClasses() {}

    public record Plain(long cents, boolean isActive, int xAxis, OffsetDateTime time) {}

    @Value
    public static class Immutable {
        long cents;
        boolean isActive;
        int xAxis;
    }

    @Value
    @AllArgsConstructor
    @NoArgsConstructor(force = true)
    public static class Forced {
        long cents;
        boolean isActive;
        int xAxis;
    }

    @Data
    @AllArgsConstructor
    @NoArgsConstructor
    public static class Bean {
        private long cents;
        private boolean isActive;
        private int xAxis;
    }

    @Value
    @Builder
    public static class BuilderOnly {
        long cents;
        boolean isActive;
    }

    @Value
    @Builder
    @Jacksonized
    public static class JacksonBuilder {
        long cents;
        boolean isActive;
        int xAxis;

        @Singular
        List<String> tags;
    }

    @AllArgsConstructor
    public static class WithoutGetters {
        private long cents;
    }
}
