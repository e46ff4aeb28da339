package io.thalweg.cli.console;

import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.TlsSettings;
import io.thalweg.broker.net.http.WebConsole;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Builds the console of a broker. */
public final class ConsoleProvider implements WebConsole.Provider {
    /** Well within the life of an HTTP connection, so that a browser hears why something failed. */
    static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    @Override
    public WebConsole open(WebConsole.Site site) {
        return new ConsoleServer(site, new ClientPool(credentials -> connect(site, credentials)));
    }

    private static ThalwegClient connect(WebConsole.Site site, @Nullable Credentials credentials) {
        ServerSettings settings = site.settings();
        HostPort advertised = settings.listeners().client().advertised();
        int port = advertised.port() == 0 ? site.clientPort() : advertised.port();
        List<BrokerAddress> bootstrap = new ArrayList<>(List.of(new BrokerAddress(advertised.host(), port)));
        ThalwegClientBuilder client = ThalwegClient.builder()
                .clientId("thalweg-console")
                .useProxy(false)
                .requestTimeout(REQUEST_TIMEOUT);
        TlsSettings tls = settings.security().tls();
        // While TLS is optional, other brokers may have none yet.
        if (tls != null && (tls.mode() != TlsSettings.Mode.OPTIONAL || credentials != null)) {
            Path named = settings.console().authorities();
            Path authorities = named == null ? tls.client().authorities() : named;
            client.tls(authorities == null ? Tls.trustingSystem() : Tls.trusting(authorities));
        } else {
            // So that the console can tell of an advertised address that leads nowhere.
            HostPort bind = settings.listeners().client().bind();
            bootstrap.add(0, new BrokerAddress(bind.isWildcard() ? "127.0.0.1" : bind.host(), site.clientPort()));
        }
        if (credentials != null) {
            client.credentials(credentials);
        }
        return client.bootstrap(bootstrap.stream().distinct().toList()).connect();
    }
}
