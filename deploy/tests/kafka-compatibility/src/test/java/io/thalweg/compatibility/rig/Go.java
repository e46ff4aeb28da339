package io.thalweg.compatibility.rig;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Files;
import java.nio.file.Path;

/** Compiles Go programs against Debian's Sarama package, without downloading modules. */
public final class Go {
    /** The import path of Debian's release, which is older than Sarama's move to IBM. */
    public static final String SARAMA = "github.com/Shopify/sarama";

    private static final Path LIBRARIES = Path.of("/usr/share/gocode");

    private Go() {}

    /** Returns the executable. Skips the calling test if Go or Sarama is not installed. */
    public static Path build(Path source) {
        assumeTrue(
                Files.isDirectory(LIBRARIES.resolve("src").resolve(SARAMA))
                        && Program.of("go", "version").works(),
                "needs golang-go and golang-github-shopify-sarama-dev");
        Path executable = Scratch.path(source.getFileName() + ".bin");
        Program.of("env", "GO111MODULE=off", "GOPATH=" + LIBRARIES)
                .with("GOCACHE=" + Path.of("target/programs/go-cache").toAbsolutePath())
                .with("go", "build", "-o", executable, source)
                .run();
        return executable;
    }
}
