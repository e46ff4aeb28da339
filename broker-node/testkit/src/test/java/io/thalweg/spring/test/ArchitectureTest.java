package io.thalweg.spring.test;

import static io.thalweg.architecture.ImportTable.REST;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;

final class ArchitectureTest implements ArchitectureRules {

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.spring.test")
                .row(
                        REST,
                        "io.thalweg.client",
                        "io.thalweg.spring",
                        "io.thalweg.spring.autoconfigure",
                        "io.thalweg.testkit");
    }
}
