package io.thalweg.cli.terminal;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;

final class ArchitectureTest implements ArchitectureRules {

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.cli.terminal")
                .row(ImportTable.ROOT, "io.thalweg.client.api..", "io.thalweg.objectstore");
    }
}
