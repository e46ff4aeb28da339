package io.thalweg.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Finds outdated mutants without compiling them, so that {@code mvn verify} reports them. */
final class MutantTest {
    private final Mutant.Edit edit = new Mutant.Edit(Path.of("Sample.java"), "a && b()", "true");

    @Test
    void shouldFindTheTextOfEachMutant() throws IOException {
        assertThat(Mutant.all())
                .isNotEmpty()
                .allSatisfy(mutant -> assertThatCode(mutant::sources).doesNotThrowAnyException())
                .extracting(Mutant::name)
                .doesNotHaveDuplicates();
    }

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
