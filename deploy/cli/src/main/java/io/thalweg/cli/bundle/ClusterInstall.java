package io.thalweg.cli.bundle;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Terminal;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg cluster install}. */
@Command(
        name = "install",
        description = "Install a bundle from `cluster init` on this host. Never overwrites the identity or the secrets"
                + " of an existing broker.")
final class ClusterInstall implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "BUNDLE", description = "the bundle of this host")
    private Path file = Path.of("");

    @Option(names = "--start", description = "check the host, then enable and start the systemd service")
    private boolean start;

    @Option(names = "--renew", description = "replace only the key and the certificate of the installed broker")
    private boolean renew;

    @Option(names = "--drop-names", description = "with --renew: accept a certificate with fewer names than before")
    private boolean dropNames;

    @Option(names = "--skip-host-check", description = "install even if the bundle's host name resolves elsewhere")
    private boolean skipHostCheck;

    @Option(names = "--config-dir", paramLabel = "DIR", description = "where to install (default: /etc/thalweg)")
    private Path directory = Path.of(BrokerSettings.DEFAULT_CONFIG_DIR);

    @Option(names = "--owner", paramLabel = "USER", description = "the system user of the broker (default: thalweg)")
    private String owner = BrokerService.USER;

    ClusterInstall(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        if (start
                && !(directory.equals(Path.of(BrokerSettings.DEFAULT_CONFIG_DIR))
                        && owner.equals(BrokerService.USER))) {
            throw new IllegalArgumentException(
                    "--start cannot be combined with --config-dir or --owner, because the service uses the defaults");
        }
        if (dropNames && !renew) {
            throw new IllegalArgumentException("--drop-names requires --renew");
        }
        Bundle bundle = Bundle.read(file);
        ServerSettings settings = BrokerSettings.validate(bundle.settings());
        String host = settings.listeners().client().advertised().host();
        if (!skipHostCheck) {
            HostAddresses.requireThisHost(host);
        }
        var installation = new Installation(bundle, directory);
        String state = apply(installation, new HostFiles(owner));
        if (start) {
            new BrokerService(terminal).start(installation.configFile());
        }
        String clusterId = settings.node().clusterId().toString();
        int broker = Integer.parseInt(bundle.settings().getOrDefault(BrokerSettings.BROKER_ID, ""));
        output.print(
                terminal,
                () -> Json.object(
                        "clusterId", clusterId,
                        "broker", broker,
                        "host", host,
                        "config", installation.configFile().toString(),
                        "state", state,
                        "started", start),
                () -> "broker " + broker + " of cluster " + clusterId + " " + state + ": "
                        + installation.configFile() + "\n"
                        + (start ? "service started; `journalctl -u thalweg` shows its log\n" : "")
                        + "Delete " + file + ": it contains the broker's key and the admin secret.\n");
        return 0;
    }

    private String apply(Installation installation, HostFiles files) {
        if (renew) {
            installation.renew(files, dropNames);
        } else {
            installation.install(files);
        }
        if (!installation.isInstalled()) {
            return "installed";
        }
        if (!installation.changedSettings().isEmpty()) {
            terminal.note("kept the installed settings, which differ from the bundle in "
                    + String.join(", ", installation.changedSettings()));
        }
        return renew ? "renewed" : "unchanged";
    }
}
