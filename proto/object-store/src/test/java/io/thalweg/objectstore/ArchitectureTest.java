package io.thalweg.objectstore;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;

final class ArchitectureTest implements ArchitectureRules {

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.objectstore").row(ImportTable.ROOT, "io.thalweg.stream.deadline");
    }
}
