package io.thalweg.harness.mutant;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

final class MutantFormatTest {
    private final Mutant.Edit edit = new Mutant.Edit(Path.of("Sample.java"), "a && b()", "true");

    @Test
    void shouldIgnoreWhiteSpace() {
        assertThat(edit.applyTo("return a\n    && b();")).isEqualTo("return true;");
    }

    @Test
    void shouldRequireExactlyOneOccurrence() {
        assertThatThrownBy(() -> edit.applyTo("a || b()")).hasMessageContaining("0 times");
        assertThatThrownBy(() -> edit.applyTo("a && b(), a && b()")).hasMessageContaining("2 times");
    }

    @Test
    void shouldRejectALineThatItDoesNotUnderstand() {
        assertThatThrownBy(() -> Mutant.parse("SAMPLE violates S1 in cluster, seed 1\n@ Sample.java\n- a\nb"))
                .hasMessageContaining("Malformed");
    }
}
