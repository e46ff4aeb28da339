package io.thalweg.metadata;

import static io.thalweg.architecture.ImportTable.ABOVE;
import static io.thalweg.architecture.ImportTable.ALL;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;

final class ArchitectureTest implements ArchitectureRules {

    private static final String PROTO = "io.thalweg.proto..";

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.metadata")
                .row("model")
                .row("command", "model")
                .row("image", ABOVE)
                .row("apply", ABOVE)
                .row("planning", "model", "command", "image", "apply")
                .row("quorum", "model", "command", "image")
                .row("controller", "model", "command", "image", "apply", "planning", "quorum")
                .row("codec", "model", "command", "image", PROTO)
                .shell("consensus", ABOVE)
                .shell("rpc", ABOVE, PROTO)
                .shell("metrics", "quorum", "controller")
                .row("app", ALL, PROTO);
    }
}
