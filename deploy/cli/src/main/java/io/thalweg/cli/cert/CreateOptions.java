package io.thalweg.cli.cert;

import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Where {@code cert create} writes, and how it tells. */
final class CreateOptions {
    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            description = "directory of the CA and its certificates (default: certs)")
    private Path directory = Path.of("certs");

    CertificateFolder folder() {
        return new CertificateFolder(directory);
    }

    void print(Terminal terminal, String name, X509Certificate made) {
        String certificate = folder().certificate(name).toString();
        String key = folder().key(name).toString();
        var json = CertificateView.json(made);
        json.putAll(Json.object("certificate", certificate, "key", key));
        output.print(
                terminal,
                () -> json,
                () -> CertificateView.text(made) + CertificateView.line("files", certificate + ", " + key));
    }
}
