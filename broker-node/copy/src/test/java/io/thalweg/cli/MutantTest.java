package io.thalweg.cli;

import io.thalweg.harness.mutant.Mutant;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Finds outdated mutants without compiling them, so that {@code mvn verify} reports them. */
final class MutantTest {
    @Test
    void shouldFindTheTextOfEachMutant() throws IOException {
        Mutant.checkAll();
    }
}
