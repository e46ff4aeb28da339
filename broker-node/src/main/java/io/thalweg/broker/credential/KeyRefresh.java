package io.thalweg.broker.credential;

import io.thalweg.broker.config.CiSettings;
import io.thalweg.broker.config.OidcSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.config.SsoSettings;
import io.thalweg.broker.security.authentication.jwt.ClaimRules;
import io.thalweg.broker.security.authentication.jwt.IssuerKeys;
import io.thalweg.broker.security.authentication.jwt.JwtVerifier;
import java.io.IOException;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the keys of a {@link JwtVerifier} as the issuer publishes them. If they cannot be read, the old ones stay. One
 * thread refreshes, and no caller waits for it. {@link StoredKeys} are used only after a read has failed, so that a
 * restart does not revive a withdrawn key while the issuer is reachable.
 */
final class KeyRefresh {

    private static final Logger LOG = LoggerFactory.getLogger(KeyRefresh.class);

    private static final long USUAL_SECONDS = 300;
    /** After a failure, or for a token with an unknown key. Anybody can send one, so this bounds the server's load. */
    private static final long EARLY_SECONDS = 10;

    private static final int MAX_LISTED_ENTRIES = 10;

    private final String prefix;
    private final boolean isDiscovered;
    private final JwtVerifier verifier;
    private final LongSupplier nanos;
    private final @Nullable KeyServer server;
    private final @Nullable Path file;
    private volatile long readNanos;
    private long dueNanos;
    private long earlyNanos;
    private @Nullable StoredKeys stored;
    private boolean storeFailed;
    private @Nullable String lastText;
    private @Nullable String lastProblem;

    /** The keys come from either the server or the file. */
    private KeyRefresh(ClaimRules rules, @Nullable KeyServer server, @Nullable Path file, LongSupplier nanos) {
        this.verifier = new JwtVerifier(rules);
        this.prefix = rules.kind().label();
        this.isDiscovered = rules.kind() == ClaimRules.Kind.SSO || rules.kind() == ClaimRules.Kind.CI;
        this.nanos = nanos;
        this.server = server;
        this.file = file;
        this.readNanos = nanos.getAsLong();
        this.dueNanos = readNanos;
        this.earlyNanos = readNanos;
    }

    /** Reads what is in files. A server is first asked by {@link #refresh}: a broker starts while it is down. */
    static KeyRefresh open(OidcSettings settings, ClaimRules.Kind kind, LongSupplier nanos) throws SettingsException {
        var rules = new ClaimRules(
                kind,
                issuer(settings),
                Set.of(settings.audience()),
                settings.userClaim(),
                settings.rolesClaim(),
                settings.checks());
        KeyRefresh keys = "https".equals(settings.keys().getScheme())
                ? new KeyRefresh(rules, new KeyServer(settings), null, nanos)
                : new KeyRefresh(rules, null, Path.of(settings.keys()), nanos);
        try {
            if (keys.server == null) {
                keys.read();
            } else {
                keys.server.checkFiles();
            }
        } catch (IOException | ParseException e) {
            throw new SettingsException(
                    "Cannot use oidc.keys",
                    String.valueOf(e.getMessage()),
                    "Correct the file or its path. The keys are at the jwks_uri of the issuer's OpenID configuration.");
        }
        return keys;
    }

    /** Checks the files that the settings name. The provider is first contacted by {@link #refresh}. */
    static KeyRefresh open(SsoSettings settings, LongSupplier nanos) throws SettingsException {
        KeyServer server = new KeyServer(settings);
        try {
            server.checkFiles();
            if (settings.clientSecretFile() != null) {
                checkSecret(
                        SmallFile.read(settings.clientSecretFile(), "sso.client.secret.file"),
                        settings.requests().cliSecret());
            }
        } catch (IOException e) {
            throw new SettingsException(
                    "Cannot set up single sign-on", String.valueOf(e.getMessage()), "Correct the file or its path.");
        }
        Set<String> clients = Stream.of(settings.clientId(), settings.cliClientId())
                .filter(Objects::nonNull)
                .collect(Collectors.toSet());
        var rules = new ClaimRules(
                ClaimRules.Kind.SSO,
                settings.issuer(),
                clients,
                settings.userClaim(),
                settings.rolesClaim(),
                settings.checks());
        return new KeyRefresh(rules, server, null, nanos);
    }

    /** Checks the CA file. The issuer is first contacted by {@link #refresh}. */
    static KeyRefresh open(CiSettings settings, LongSupplier nanos) throws SettingsException {
        ClaimRules rules = settings.rules();
        KeyServer server = new KeyServer(rules.kind().label(), rules.issuer(), settings.authorities());
        try {
            server.checkFiles();
        } catch (IOException e) {
            throw new SettingsException(
                    "Cannot use oidc.ci.ca", String.valueOf(e.getMessage()), "Correct the file or its path.");
        }
        return new KeyRefresh(rules, server, null, nanos);
    }

    private static void checkSecret(String secret, @Nullable String published) throws IOException {
        if (secret.isEmpty()) {
            throw new IOException("The file specified by sso.client.secret.file is empty.");
        }
        if (secret.equals(published)) {
            LOG.warn(
                    "sso.cli.client.secret equals the secret of the console's client, and brokers give it to anyone who"
                            + " asks. Set it to the secret of sso.cli.client.id, and replace the console's secret.");
        }
    }

    /** Each Kubernetes distribution has its own issuer, which also signs the pod's token. */
    private static String issuer(OidcSettings settings) throws SettingsException {
        if (settings.issuer() != null) {
            return settings.issuer();
        }
        String why = "The token in oidc.keys.token.file is not a JWT with an iss claim.";
        try {
            String issuer = JwtVerifier.issuerOf(
                    SmallFile.read(Objects.requireNonNull(settings.keysTokenFile()), "oidc.keys.token.file"));
            if (issuer != null && !issuer.isBlank()) {
                return issuer;
            }
        } catch (IOException e) {
            why = String.valueOf(e.getMessage());
        }
        throw new SettingsException("Cannot determine oidc.issuer", why, "Set oidc.issuer, or correct the token file.");
    }

    JwtVerifier verifier() {
        return verifier;
    }

    /** Keeps a copy of a server's keys in the directory. Call it before the first {@link #refresh}. */
    void storeIn(Path directory, LongSupplier wallMillis) {
        if (server != null) {
            stored = new StoredKeys(
                    directory.resolve(prefix + ".keys"), verifier.rules().issuer(), server.source(), wallMillis);
        }
    }

    long ageSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(nanos.getAsLong() - readNanos);
    }

    /** Reads a file each time, and asks a server if that is due. */
    void refresh() {
        long now = nanos.getAsLong();
        boolean early = now - earlyNanos >= 0 && verifier.takeKeyMissed();
        if (early) {
            earlyNanos = now + TimeUnit.SECONDS.toNanos(EARLY_SECONDS);
        } else if (server != null && now - dueNanos < 0) {
            return;
        }
        try {
            verifier.unknownKeys().onReadStarted();
            read();
            verifier.unknownKeys().onReadSucceeded();
            lastProblem = null;
        } catch (IOException | ParseException | RuntimeException e) {
            // Unchecked too: an odd answer of a server must not stop the broker.
            if (lastText == null) {
                restore();
            }
            warn(e.toString());
        }
        dueNanos = nanos.getAsLong() + TimeUnit.SECONDS.toNanos(lastProblem == null ? USUAL_SECONDS : EARLY_SECONDS);
    }

    private void read() throws IOException, ParseException {
        String text = server == null ? SmallFile.read(Objects.requireNonNull(file), "oidc.keys") : server.fetch();
        if (!text.equals(lastText)) {
            IssuerKeys keys = IssuerKeys.parse(text);
            if (server == null
                    && lastText == null
                    && keys.size() == 0
                    && !keys.ignored().isEmpty()) {
                // Only at startup. Later, keys that the issuer withdrew must not stay valid.
                throw new ParseException("It has no usable key: " + ignored(keys) + ".", 0);
            }
            verifier.use(keys);
            lastText = text;
            String source = isDiscovered ? "the key set of " + prefix + ".issuer" : "oidc.keys";
            if (!keys.ignored().isEmpty()) {
                LOG.warn("Ignoring {} entries of {}: {}", keys.ignored().size(), source, ignored(keys));
            }
            if (verifier.keyCount() == 0) {
                LOG.warn(
                        "No JWT is accepted: {} has no signing key with RSA of 2048 bits or more, or with ECDSA.",
                        source);
            } else {
                LOG.info(
                        "Read {} keys of the issuer {}",
                        verifier.keyCount(),
                        verifier.rules().issuer());
            }
        }
        readNanos = nanos.getAsLong();
        store(text);
    }

    private void store(String text) {
        try {
            if (stored != null) {
                stored.write(text);
            }
            storeFailed = false;
        } catch (IOException e) {
            if (!storeFailed) {
                LOG.warn(
                        "Cannot store the keys of {}.issuer, which a restart needs while the issuer is down. Check the"
                                + " data directory: {}",
                        prefix,
                        e.toString());
            }
            storeFailed = true;
        }
    }

    private void restore() {
        StoredKeys.Copy copy = stored == null ? null : stored.read();
        if (copy == null) {
            return;
        }
        try {
            verifier.use(IssuerKeys.parse(copy.keySet()));
            lastText = copy.keySet();
            readNanos = nanos.getAsLong() - copy.age().toNanos();
            LOG.info("Using the stored keys of {}.issuer, which were read {} s ago", prefix, ageSeconds());
        } catch (ParseException e) {
            LOG.debug("Ignoring the damaged file {}.keys", prefix, e);
        }
    }

    private static String ignored(IssuerKeys keys) {
        return keys.ignored().stream().limit(MAX_LISTED_ENTRIES).collect(Collectors.joining("; "));
    }

    private void warn(String problem) {
        if (!problem.equals(lastProblem)) {
            LOG.warn(
                    "Cannot read the issuer's keys; the {} cached keys remain in use. Check {}: {}",
                    verifier.keyCount(),
                    isDiscovered
                            ? prefix + ".issuer and " + prefix + ".ca"
                            : "oidc.keys and, for a URL, oidc.keys.ca and oidc.keys.token.file",
                    problem);
        }
        lastProblem = problem;
    }
}
