package io.thalweg.cli.connection;

import io.thalweg.cli.secret.SecretText;
import io.thalweg.cli.sso.SavedLogin;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Profile;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Brokers, TLS and credential of a command.
 *
 * @param values by the keys of a {@link Profile}; paths as they were given
 * @param source the profile that some of them come from, if any
 */
public record Connection(
        Map<String, String> values, @Nullable ProfileFile source) {
    /** Each begins a credential. */
    private static final Set<String> KINDS = Set.of(Profile.TOKEN_FILE, Profile.USER, Profile.TLS_CERTIFICATE);

    public Connection {
        values = Map.copyOf(values);
    }

    /** What the profile says; nothing for null. */
    public static Connection of(@Nullable ProfileFile source) {
        return new Connection(source == null ? Map.of() : source.read().values(), source);
    }

    /** With these values in place of its own. A credential among them replaces the whole credential. */
    public Connection with(Map<String, String> others) {
        Map<String, String> merged = new HashMap<>(
                Collections.disjoint(KINDS, others.keySet())
                        ? values
                        : withoutCredential().values());
        if (others.containsKey(Profile.TLS_AUTHORITIES) || others.containsKey(Profile.TLS_CERTIFICATE)) {
            merged.remove(Profile.TLS);
        }
        merged.putAll(others);
        return new Connection(merged, source);
    }

    /** TLS stays on, also if only the certificate asked for it. */
    public Connection withoutCredential() {
        Map<String, String> rest = new HashMap<>(values);
        rest.keySet().retainAll(Set.of(Profile.BOOTSTRAP, Profile.TLS, Profile.TLS_AUTHORITIES));
        if (has(Profile.TLS_CERTIFICATE)) {
            rest.put(Profile.TLS, "true");
        }
        return new Connection(rest, source);
    }

    /** Whether every one of these addresses is among its brokers. Names are not resolved: DNS is no proof. */
    public boolean lists(String addresses) {
        return has(Profile.BOOTSTRAP)
                && BrokerAddress.parseList(bootstrap().toLowerCase(Locale.ROOT))
                        .containsAll(BrokerAddress.parseList(addresses.toLowerCase(Locale.ROOT)));
    }

    /** Whether the credential is the token that {@code login} saved for its profile. */
    public boolean usesLoginToken() {
        return source != null && source.loginToken().toString().equals(values.get(Profile.TOKEN_FILE));
    }

    /** Empty if it names no brokers. */
    public String bootstrap() {
        return values.getOrDefault(Profile.BOOTSTRAP, "");
    }

    public boolean has(String key) {
        return values.containsKey(key);
    }

    /** Itself, if its values fit together; the errors name options. */
    Connection checked() {
        values.forEach((key, value) -> require(!value.isBlank(), optionOf(key) + " is empty"));
        require(has(Profile.BOOTSTRAP), "no broker address: specify --bootstrap, or a --profile that contains one");
        require(
                KINDS.stream().filter(this::has).count() <= 1,
                "specify only one of --token-file, --user and --tls-certificate");
        require(
                has(Profile.TLS_CERTIFICATE) == has(Profile.TLS_KEY),
                "--tls-certificate and --tls-key must be used together");
        require(has(Profile.USER) || !has(Profile.PASSWORD_FILE), "--password-file requires --user");
        return this;
    }

    /** The command-line option for a key of a {@link Profile}. */
    public static String optionOf(String key) {
        return key.equals(Profile.TLS_AUTHORITIES) ? "--tls-ca" : "--" + key.replace('.', '-');
    }

    private static void require(boolean met, String otherwise) {
        if (!met) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    public Profile profile() {
        return Profile.of(values);
    }

    private static boolean usesProxy(Invocation invocation) {
        String value = invocation.variable("THALWEG_USE_PROXY");
        require(
                value == null || value.equals("true") || value.equals("false"),
                "THALWEG_USE_PROXY must be true or false, but is " + value);
        return !"false".equals(value);
    }

    /** Reads the secret, or asks for it. Call it once: a pipe has it only once. */
    public ThalwegClientBuilder builder(Invocation invocation) {
        ThalwegClientBuilder builder =
                ThalwegClient.builder().profile(profile()).useProxy(usesProxy(invocation));
        InputStream in = invocation.terminal().in();
        String tokenFile = values.get(Profile.TOKEN_FILE);
        // The library reads a file again and again, so that a long command follows a renewed token.
        if (tokenFile != null
                && (tokenFile.equals(SecretText.STANDARD_INPUT) || !Files.isRegularFile(Path.of(tokenFile)))) {
            builder.credentials(Credentials.token(SecretText.read(tokenFile, in).strip()));
        } else if (tokenFile != null && tokenFile.endsWith(ProfileFile.LOGIN_TOKEN_SUFFIX)) {
            var login = new SavedLogin(Path.of(tokenFile));
            if (login.exists()) {
                builder.credentials(Credentials.tokenSupplier(login.supplier(invocation.terminal()::note)));
            }
        }
        String user = values.get(Profile.USER);
        if (user != null) {
            String file = values.get(Profile.PASSWORD_FILE);
            String password = file == null
                    ? invocation.askPassword("Password for " + user + " at " + bootstrap() + ": ", "--password-file")
                    : SecretText.read(file, in);
            builder.credentials(Credentials.password(user, password));
        }
        return builder;
    }
}
