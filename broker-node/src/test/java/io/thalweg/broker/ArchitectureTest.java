package io.thalweg.broker;

import static io.thalweg.architecture.ImportTable.ABOVE;
import static io.thalweg.architecture.ImportTable.ALL;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.architecture.ArchitectureRules;
import io.thalweg.architecture.ImportTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ArchitectureTest implements ArchitectureRules {

    private static final String PROTO = "io.thalweg.proto..";
    private static final String STREAM = "io.thalweg.stream..";
    private static final String COMPRESSION = "io.thalweg.codec.compression";
    private static final String HASH = "io.thalweg.codec.hash";
    private static final String MODEL = "io.thalweg.metadata.model..";
    private static final String COMMAND = "io.thalweg.metadata.command..";
    private static final String IMAGE = "io.thalweg.metadata.image..";
    private static final String APPLY = "io.thalweg.metadata.apply..";
    private static final String PLANNING = "io.thalweg.metadata.planning..";
    private static final String CODEC = "io.thalweg.metadata.codec..";
    private static final String METADATA_NODE = "io.thalweg.metadata.app..";

    @Test
    void shouldKeepFeaturesOutOfTheCoordinatorRuntime() throws IOException {
        try (Stream<Path> files = Files.list(Path.of("src/main/java/io/thalweg/broker/runtime/coordinator"))) {
            assertThat(files)
                    .isNotEmpty()
                    .allSatisfy(file -> assertThat(file)
                            .content()
                            .doesNotContainPattern("thalweg\\.broker\\.(runtime\\.)?(group|share|transaction)"));
        }
    }

    @Override
    public ImportTable imports() {
        return ImportTable.of("io.thalweg.broker")
                .row("record", COMPRESSION)
                .row("log", "record")
                .row("producer", "record")
                .row("coordinator", MODEL)
                .row("transaction", "record", "log", "coordinator", MODEL)
                .row("replication", "record", "producer", "transaction", MODEL)
                .row("group", "record", "coordinator", "transaction", MODEL)
                .row("share", "record", "coordinator", "group", MODEL)
                .row("security", HASH, MODEL, IMAGE)
                .row("tier", "record", "producer", "log", "transaction", MODEL, IMAGE, CODEC)
                .row("compaction", "record", "log", "transaction", "tier", MODEL)
                .row("keys", "record", "log", "transaction", "compaction", HASH)
                .row("runtime", ABOVE, MODEL, COMMAND, IMAGE)
                .shell("storage", "record", "log")
                .shell("bucket", "tier", MODEL, "io.thalweg.objectstore")
                .shell("schema")
                .shell(
                        "rpc",
                        ABOVE,
                        "schema",
                        COMPRESSION,
                        HASH,
                        MODEL,
                        COMMAND,
                        IMAGE,
                        APPLY,
                        PLANNING,
                        CODEC,
                        PROTO,
                        STREAM)
                .shell("membership", "runtime", MODEL, COMMAND, IMAGE, APPLY, CODEC, PROTO)
                .shell("metrics", "log", "transaction", "share", "security", "runtime", MODEL, IMAGE)
                .shell("config", "security", MODEL)
                .shell("net", "security", "config", "rpc", "membership", "metrics", MODEL, PROTO, STREAM)
                .shell("kafka", ABOVE, "rpc", "net", COMPRESSION, MODEL, IMAGE, PLANNING, CODEC, PROTO, STREAM)
                .shell("credential", "config", "security", "metrics", "storage", HASH, STREAM)
                .shell("check", "config", "net", "storage", MODEL)
                .shell("quarantine", "record", "log", "storage")
                .row(
                        "app",
                        ALL,
                        COMPRESSION,
                        MODEL,
                        COMMAND,
                        IMAGE,
                        APPLY,
                        PLANNING,
                        CODEC,
                        METADATA_NODE,
                        PROTO,
                        STREAM);
    }
}
