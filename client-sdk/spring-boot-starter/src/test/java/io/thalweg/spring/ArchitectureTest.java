package io.thalweg.spring;

import static io.thalweg.architecture.ImportTable.ABOVE;
import static io.thalweg.architecture.ImportTable.ROOT;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;

final class ArchitectureTest implements ArchitectureRules {
    private static final String CLIENT = "io.thalweg.client";
    private static final String API = "io.thalweg.client.api..";

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.spring")
                .row(ROOT, CLIENT, API)
                .row("autoconfigure", ABOVE, CLIENT, API, "io.thalweg.serde..")
                .shell("health", ABOVE, CLIENT, API)
                .shell("metrics", ABOVE, CLIENT, API, "io.thalweg.client.metrics");
    }
}
