package io.thalweg.cli.cert;

import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.cli.option.LifetimeConverter;
import io.thalweg.cli.terminal.Terminal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg cert create broker}. */
@Command(name = "broker", description = "Create a broker certificate: NAME.crt and NAME.key.")
final class CreateBroker implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final CreateOptions options = new CreateOptions();

    @Parameters(paramLabel = "NAME", description = "base name of the files, such as broker-1")
    private String name = "";

    @Option(
            names = "--host",
            paramLabel = "HOST",
            required = true,
            split = ",",
            converter = HostConverter.class,
            description = "every DNS name and IP address that clients and brokers use to reach the broker")
    private List<String> hosts = new ArrayList<>();

    @Option(
            names = "--shared-name",
            paramLabel = "NAME",
            converter = HostConverter.class,
            description = "the DNS name that identifies the brokers of a"
                    + " cluster to each other (default: ${DEFAULT-VALUE})")
    private String sharedName = CertificateRequest.BROKER_NAME;

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            converter = LifetimeConverter.class,
            description = "validity period (default: 365d)")
    private Duration lifetime = Duration.ofDays(365);

    @Option(names = "--replace", description = "renew the certificate, overwriting its files")
    private boolean replace;

    CreateBroker(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        List<String> names =
                Stream.concat(Stream.of(sharedName), hosts.stream()).distinct().toList();
        var request = CertificateRequest.of(name, names, CertificateRequest.Usage.SERVER_AND_CLIENT);
        options.print(terminal, name, options.folder().issue(name, request.validFor(lifetime), replace));
        return 0;
    }
}
