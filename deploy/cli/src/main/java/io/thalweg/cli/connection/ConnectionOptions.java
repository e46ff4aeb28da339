package io.thalweg.cli.connection;

import io.thalweg.client.api.security.Profile;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say which cluster, over which wire, and as whom. */
public final class ConnectionOptions {
    private static final String DEFAULT_BOOTSTRAP = "127.0.0.1:7400";

    @Option(
            names = {"-b", "--bootstrap"},
            paramLabel = "HOST:PORT[,…]",
            description = "bootstrap brokers; one reachable broker is enough (default:"
                    + " THALWEG_BOOTSTRAP, the profile's brokers, or 127.0.0.1:7400)")
    private @Nullable String bootstrap;

    @Option(
            names = "--profile",
            paramLabel = "NAME|FILE",
            description = "connection profile with brokers, TLS settings and credential; none"
                    + " for no profile (default: THALWEG_PROFILE, or the current profile)")
    private @Nullable String profile;

    @Option(names = "--tls", description = "use TLS with the default Java trust store")
    private boolean tls;

    @Option(
            names = "--tls-ca",
            paramLabel = "FILE",
            description = "use TLS and trust only the CAs in this PEM file (default: THALWEG_CA_FILE)")
    private @Nullable String authorities;

    @Option(names = "--tls-certificate", paramLabel = "FILE", description = "client certificate file (PEM)")
    private @Nullable String certificate;

    @Option(names = "--tls-key", paramLabel = "FILE", description = "private key file of the client certificate (PEM)")
    private @Nullable String key;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description = "file with an API token, a JWT or the admin secret; - reads a"
                    + " line from standard input (default: THALWEG_TOKEN_FILE)")
    private @Nullable String tokenFile;

    @Option(names = "--user", paramLabel = "NAME", description = "log in as this user, with a password")
    private @Nullable String user;

    @Option(
            names = "--password-file",
            paramLabel = "FILE",
            description = "file with the password for --user; - reads a line from standard input (default: prompt)")
    private @Nullable String passwordFile;

    /** Options over variables over the profile; a profile that an option names puts the variables out of force. */
    public Connection resolve(Invocation invocation) {
        ProfileStore profiles = invocation.profiles();
        if (profile != null && !profile.equals(ProfileStore.NONE)) {
            return typed(invocation);
        }
        Map<String, String> variables = variables(invocation);
        String addresses = bootstrap == null ? variables.get(Profile.BOOTSTRAP) : bootstrap;
        if (addresses != null && addresses.isBlank()) {
            throw new IllegalArgumentException("no broker address: --bootstrap or THALWEG_BOOTSTRAP is empty");
        }
        String name = profile == null ? invocation.variable("THALWEG_PROFILE") : profile;
        Connection saved =
                Connection.of(profiles.find(name == null ? profiles.current() : invocation.expandHome(name)));
        ProfileFile source = saved.source();
        if (source != null && addresses != null && !saved.lists(addresses)) {
            invocation
                    .terminal()
                    .note("profile " + source.name() + " is not used, because it does not list " + addresses
                            + "; specify both --profile and --bootstrap to use it, or --profile none");
            saved = Connection.of(null);
        }
        if (saved.source() == null) {
            saved = saved.with(Map.of(Profile.BOOTSTRAP, DEFAULT_BOOTSTRAP));
        }
        return saved.with(variables).with(options(invocation)).checked();
    }

    /** Only what the command line says: its options, over the profile that one of them names. */
    public Connection typed(Invocation invocation) {
        return Connection.of(profile == null ? null : invocation.profiles().find(invocation.expandHome(profile)))
                .with(options(invocation))
                .checked();
    }

    private static Map<String, String> variables(Invocation invocation) {
        Map<String, String> values = new HashMap<>();
        // An empty one is a mistake in a script, which must not end at another cluster.
        put(values, Profile.BOOTSTRAP, invocation.environment().get("THALWEG_BOOTSTRAP"));
        put(values, Profile.TLS_AUTHORITIES, invocation.variable("THALWEG_CA_FILE"));
        put(values, Profile.TOKEN_FILE, invocation.variable("THALWEG_TOKEN_FILE"));
        return expandHome(values, invocation);
    }

    private Map<String, String> options(Invocation invocation) {
        Map<String, String> values = new HashMap<>();
        put(values, Profile.BOOTSTRAP, bootstrap);
        put(values, Profile.TLS, tls ? "true" : null);
        put(values, Profile.TLS_AUTHORITIES, authorities);
        put(values, Profile.TLS_CERTIFICATE, certificate);
        put(values, Profile.TLS_KEY, key);
        put(values, Profile.TOKEN_FILE, tokenFile);
        put(values, Profile.USER, user);
        put(values, Profile.PASSWORD_FILE, passwordFile);
        return expandHome(values, invocation);
    }

    private static Map<String, String> expandHome(Map<String, String> values, Invocation invocation) {
        values.replaceAll((name, value) -> name.equals(Profile.USER) ? value : invocation.expandHome(value));
        return values;
    }

    private static void put(Map<String, String> values, String name, @Nullable String value) {
        if (value != null) {
            values.put(name, value);
        }
    }
}
