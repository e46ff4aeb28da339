package io.thalweg.codec;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;

final class ArchitectureTest implements ArchitectureRules {

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.codec")
                .row("compression")
                .row("hash")
                .row("retry")
                .row("rate")
                .row("time")
                .row("varint")
                .shell("file");
    }
}
