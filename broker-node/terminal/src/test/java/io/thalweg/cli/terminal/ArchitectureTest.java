package io.thalweg.cli.terminal;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;

final class ArchitectureTest implements ArchitectureRules {

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.cli")
                .row("terminal", "io.thalweg.client.api..", "io.thalweg.objectstore")
                .row("secret", "terminal")
                .row("value", "io.thalweg.client.api..");
    }
}
