package io.thalweg.client;

import static io.thalweg.architecture.ImportTable.ABOVE;
import static io.thalweg.architecture.ImportTable.ALL;
import static io.thalweg.architecture.ImportTable.ROOT;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;

final class ArchitectureTest implements ArchitectureRules {

    private static final String PROTO = "io.thalweg.proto..";
    private static final String COMPRESSION = "io.thalweg.codec.compression";
    private static final String HASH = "io.thalweg.codec.hash";

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.client")
                .row("api", HASH)
                .row("internal.batching", "api", COMPRESSION, HASH)
                .row("internal.routing", "api")
                .row("internal.retry", "api")
                .row("internal.scheduling", "api")
                .row("internal.credential", "api", HASH)
                .row("internal.runtime", ABOVE, COMPRESSION, HASH)
                .shell("internal.rpc", ABOVE, HASH, PROTO, "io.thalweg.stream..")
                .row("metrics", "api")
                .row("tracing", "api")
                .row("testing", "api", "internal.batching", "internal.runtime")
                .row(ROOT, ALL, PROTO);
    }
}
