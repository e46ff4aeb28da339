package io.thalweg.cli.cert;

import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.cli.option.LifetimeConverter;
import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.access.rule.AccessRule;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg cert create client}. */
@Command(name = "client", description = "Create a client certificate: USER.crt and USER.key.")
final class CreateClient implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final CreateOptions options = new CreateOptions();

    @Parameters(
            paramLabel = "USER",
            converter = UserConverter.class,
            description = "the user name, used as the common name")
    private String user = "";

    @Option(
            names = "--expires",
            paramLabel = "TIME",
            converter = LifetimeConverter.class,
            description = "validity period (default: 365d)")
    private Duration lifetime = Duration.ofDays(365);

    @Option(names = "--replace", description = "renew the certificate, overwriting its files")
    private boolean replace;

    CreateClient(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (user.equals("admin") || user.equals(AccessRule.ANY_USER)) {
            throw new IllegalArgumentException("brokers do not accept certificates for '" + user
                    + "'; choose another user, and make it a super user with `thalweg user create --super`");
        }
        String name = user.replaceAll("^\\W|[^\\w.@-]", "_");
        options.print(
                terminal,
                name,
                options.folder().issue(name, CertificateRequest.client(user).validFor(lifetime), replace));
        return 0;
    }
}
