package io.thalweg.cli.cert;

import io.thalweg.cli.option.LifetimeConverter;
import io.thalweg.cli.terminal.Terminal;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code thalweg cert create ca}. */
@Command(name = "ca", description = "Create a certificate authority (CA): ca.crt and ca.key.")
final class CreateAuthority implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final CreateOptions options = new CreateOptions();

    @Option(names = "--name", paramLabel = "TEXT", description = "the common name (default: Thalweg CA)")
    private String name = "Thalweg CA";

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            converter = LifetimeConverter.class,
            description = "validity period (default: 3650d)")
    private Duration lifetime = Duration.ofDays(3650);

    CreateAuthority(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (name.isBlank()) {
            throw new IllegalArgumentException("--name is empty");
        }
        options.print(terminal, CertificateFolder.AUTHORITY, options.folder().createAuthority(name, lifetime));
        terminal.note(
                "anyone with ca.key can impersonate any broker or" + " user; brokers and clients need only ca.crt");
        return 0;
    }
}
