package io.thalweg.cli.cert;

import io.thalweg.broker.net.certificate.BrokerCertificates;
import io.thalweg.broker.net.certificate.CertificateCheck;
import io.thalweg.broker.net.certificate.CertificateCheck.Problem;
import io.thalweg.broker.net.certificate.CertificateCheck.Role;
import io.thalweg.cli.option.LifetimeConverter;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.stream.tls.Pem;
import io.thalweg.stream.tls.TlsFileException;
import io.thalweg.stream.tls.TlsFiles;
import io.thalweg.stream.tls.TlsMaterial;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg cert check}. */
@Command(
        name = "check",
        description = "Validate a certificate as a broker does at startup. Exits"
                + " with 0 if valid, or lists the problems and exits with 1.")
final class CertCheck implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(
            paramLabel = "FILE",
            description = "a PEM file with the certificate, followed by any intermediate certificates")
    private Path file = Path.of("");

    @Option(names = "--key", paramLabel = "FILE", description = "check that this private key matches the certificate")
    private @Nullable Path key;

    @Option(
            names = "--ca",
            paramLabel = "FILE",
            description = "check that a CA in this PEM file signed the certificate")
    private @Nullable Path authorities;

    @Option(
            names = "--host",
            paramLabel = "HOST",
            split = ",",
            converter = HostConverter.class,
            description = "check that the certificate is valid for these hosts")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--peer",
            paramLabel = "FILE",
            description = "the certificate of another broker; check that both accept each other as brokers")
    private @Nullable Path peer;

    @Option(names = "--client", description = "check it as a client certificate")
    private boolean client;

    @Option(
            names = "--server",
            description = "check it as a server certificate for clients only;"
                    + " the broker uses peer.tls.* for other brokers")
    private boolean server;

    @Option(
            names = "--min-validity",
            paramLabel = "TIME",
            converter = LifetimeConverter.class,
            description = "minimum remaining validity, such as 30d")
    private @Nullable Duration minValidity;

    CertCheck(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if ((client && server) || ((client || server) && peer != null)) {
            throw new IllegalArgumentException("specify only one of --client, --server and --peer");
        }
        List<X509Certificate> chain = List.of();
        List<Problem> problems = new ArrayList<>();
        try {
            chain = Pem.certificates(file);
            check(chain, problems);
        } catch (TlsFileException e) {
            problems.add(new Problem(e.why(), e.remedy()));
        }
        print(chain, problems);
        return (problems.isEmpty() ? ExitCode.OK : ExitCode.FAILED).number();
    }

    private void check(List<X509Certificate> chain, List<Problem> problems) throws TlsFileException {
        // Without authorities it vouches for itself, and the output says that the signature was not checked.
        var material = new TlsMaterial(chain, null, authorities == null ? chain : Pem.certificates(authorities));
        Role ofBroker = server ? Role.SERVER : Role.BROKER;
        problems.addAll(CertificateCheck.problems(material, client ? Role.CLIENT : ofBroker, hosts, Instant.now()));
        if (minValidity != null) {
            Instant wanted = Instant.now().plus(minValidity);
            Stream.concat(chain.stream(), material.authorities().stream())
                    .distinct()
                    .filter(link -> link.getNotAfter().toInstant().isBefore(wanted))
                    .forEach(link -> problems.add(new Problem(
                            "The certificate " + link.getSubjectX500Principal() + " expires at "
                                    + link.getNotAfter().toInstant() + ".",
                            "Renew it.")));
        }
        if (peer != null
                && !BrokerCertificates.isBroker(
                        chain.get(0), Pem.certificates(peer).get(0))) {
            problems.add(new Problem(
                    "A broker with this certificate would not accept " + peer + " as a broker certificate.",
                    "Issue both for server and client use, with a DNS or URI name in common."));
        }
        if (key != null) {
            new TlsFiles(file, key, null).read();
        }
    }

    private List<String> unchecked() {
        List<String> unchecked = new ArrayList<>();
        if (key == null) {
            unchecked.add("key");
        }
        if (authorities == null || server) {
            unchecked.add("authorities");
        }
        if (hosts.isEmpty() && !client) {
            unchecked.add("host");
        }
        return unchecked;
    }

    private void print(List<X509Certificate> chain, List<Problem> problems) {
        var json = chain.isEmpty() ? Json.object() : CertificateView.json(chain.get(0));
        json.put("valid", problems.isEmpty());
        json.put(
                "problems",
                problems.stream()
                        .map(each -> Json.object("message", each.why(), "remedy", each.remedy()))
                        .toList());
        json.put("unchecked", unchecked());
        var text = new StringBuilder(chain.isEmpty() ? "" : CertificateView.text(chain.get(0)));
        problems.forEach(each -> text.append(CertificateView.line("problem", each.why()))
                .append(CertificateView.line("try", each.remedy())));
        if (problems.isEmpty()) {
            text.append(
                    unchecked().isEmpty()
                            ? "valid\n"
                            : "valid; not checked: --"
                                    + String.join(", --", unchecked()).replace("authorities", "ca") + "\n");
        }
        output.print(terminal, () -> json, text::toString);
    }
}
