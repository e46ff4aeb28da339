package io.thalweg.broker.config;

import static io.thalweg.broker.config.SecurityCatalogue.ADMIN_SECRET_FILE;
import static io.thalweg.broker.config.SecurityCatalogue.HTTP_TLS;
import static io.thalweg.broker.config.SecurityCatalogue.INSECURE;
import static io.thalweg.broker.config.SecurityCatalogue.OIDC_AUDIENCE;
import static io.thalweg.broker.config.SecurityCatalogue.OIDC_AUDIENCE_CLAIM;
import static io.thalweg.broker.config.SecurityCatalogue.OIDC_ISSUER;
import static io.thalweg.broker.config.SecurityCatalogue.OIDC_KEYS;
import static io.thalweg.broker.config.SecurityCatalogue.OIDC_KEYS_CA;
import static io.thalweg.broker.config.SecurityCatalogue.OIDC_KEYS_TOKEN_FILE;
import static io.thalweg.broker.config.SecurityCatalogue.OIDC_REQUIRED_CLAIMS;
import static io.thalweg.broker.config.SecurityCatalogue.OIDC_ROLES_CLAIM;
import static io.thalweg.broker.config.SecurityCatalogue.OIDC_USER_CLAIM;
import static io.thalweg.broker.config.SecurityCatalogue.PEER_CA;
import static io.thalweg.broker.config.SecurityCatalogue.PEER_CERTIFICATE;
import static io.thalweg.broker.config.SecurityCatalogue.PEER_KEY;
import static io.thalweg.broker.config.SecurityCatalogue.TLS_CA;
import static io.thalweg.broker.config.SecurityCatalogue.TLS_CERTIFICATE;
import static io.thalweg.broker.config.SecurityCatalogue.TLS_KEY;
import static io.thalweg.broker.config.SecurityCatalogue.TLS_MODE;
import static io.thalweg.broker.config.SecurityCatalogue.TLS_USER;

import io.thalweg.broker.security.authentication.CertificatePart;
import io.thalweg.broker.security.authentication.jwt.ClaimChecks;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the settings that secure a broker. A setting that would have no effect without another is refused: whoever
 * wrote it believes in a protection that is not there. Opens no file.
 */
final class SecurityReader {

    private static final Pattern PAIR = Pattern.compile("([^\\s\"'=]+) *= *([^\\s\"'][^\"]*)");
    /** A comment, or the next pair without its comma. */
    private static final Pattern RUN_ON = Pattern.compile(" #|[ ;][^ =]+=");

    private final WrittenSettings values;

    SecurityReader(WrittenSettings values) {
        this.values = values;
    }

    SecuritySettings read() throws SettingsException {
        return new SecuritySettings(
                tls(),
                fileIfSet(ADMIN_SECRET_FILE),
                oidc(),
                CiSettings.read(values),
                SsoSettings.read(values),
                flag(INSECURE),
                values.choice(SecurityCatalogue.ACCESS_LISTING, SecuritySettings.Listing.values()));
    }

    static void requireTlsForAdminSecret(SecuritySettings security, ListenersSettings listeners)
            throws SettingsException {
        if (security.adminSecretFile() != null && security.tls() == null && !listeners.isLoopbackOnly()) {
            throw new SettingsException(
                    ADMIN_SECRET_FILE + " is set without TLS",
                    "The broker listens on a non-loopback address, so the secret would cross the network in plaintext.",
                    "Set tls.certificate, tls.key and tls.ca, or bind the client, peer and Raft listeners to"
                            + " 127.0.0.1.");
        }
    }

    private @Nullable TlsSettings tls() throws SettingsException {
        requireTogether(TLS_CERTIFICATE, TLS_KEY);
        requireTogether(PEER_CERTIFICATE, PEER_KEY);
        requireFor(TLS_CERTIFICATE, TLS_CA, TLS_MODE, TLS_USER, PEER_CERTIFICATE, PEER_CA);
        if (flag(HTTP_TLS)) {
            requireFor(TLS_CERTIFICATE, HTTP_TLS);
        }
        if (!values.isSet(TLS_CERTIFICATE)) {
            return null;
        }
        TlsPaths client = new TlsPaths("tls", file(TLS_CERTIFICATE), file(TLS_KEY), fileIfSet(TLS_CA));
        return new TlsSettings(
                values.choice(TLS_MODE, TlsSettings.Mode.values()),
                client,
                peerFiles(client),
                values.choice(TLS_USER, CertificatePart.values()),
                flag(HTTP_TLS));
    }

    private TlsPaths peerFiles(TlsPaths client) throws SettingsException {
        Path authorities = values.isSet(PEER_CA) ? file(PEER_CA) : client.authorities();
        if (authorities == null) {
            throw new SettingsException(
                    TLS_CA + " is needed",
                    "Brokers authenticate each other with certificates, and trust only the configured CAs.",
                    "Set " + TLS_CA + " to the certificate of the CA that signed the broker certificates, or " + PEER_CA
                            + " if clients do not use certificates.");
        }
        return values.isSet(PEER_CERTIFICATE)
                ? new TlsPaths("peer.tls", file(PEER_CERTIFICATE), file(PEER_KEY), authorities)
                : new TlsPaths(client.prefix(), client.certificate(), client.key(), authorities);
    }

    private @Nullable OidcSettings oidc() throws SettingsException {
        String issuerSource =
                !values.isSet(OIDC_ISSUER) && values.isSet(OIDC_KEYS_TOKEN_FILE) ? OIDC_KEYS_TOKEN_FILE : OIDC_ISSUER;
        requireTogether(issuerSource, OIDC_AUDIENCE, OIDC_KEYS);
        requireFor(issuerSource, OIDC_USER_CLAIM, OIDC_ROLES_CLAIM, OIDC_KEYS_CA, OIDC_KEYS_TOKEN_FILE);
        requireFor(issuerSource, OIDC_AUDIENCE_CLAIM, OIDC_REQUIRED_CLAIMS);
        if (!values.isSet(issuerSource)) {
            return null;
        }
        return new OidcSettings(
                values.isSet(OIDC_ISSUER) ? word(OIDC_ISSUER) : null,
                word(OIDC_AUDIENCE),
                word(OIDC_USER_CLAIM),
                wordIfSet(OIDC_ROLES_CLAIM),
                values.text(OIDC_KEYS).contains("://") ? keysUrl() : keysFile(),
                fileIfSet(OIDC_KEYS_CA),
                fileIfSet(OIDC_KEYS_TOKEN_FILE),
                new ClaimChecks(word(OIDC_AUDIENCE_CLAIM), requiredClaims(OIDC_REQUIRED_CLAIMS), true));
    }

    Map<String, Set<String>> requiredClaims(String key) throws SettingsException {
        if (values.text(key).contains("*")) {
            throw new SettingsException(
                    key + " contains *",
                    "Values are compared exactly, without wildcards.",
                    "Repeat the claim for each allowed value, or require a claim that names the organization.");
        }
        return pairs(key).stream()
                .collect(Collectors.groupingBy(
                        Map.Entry::getKey, Collectors.mapping(Map.Entry::getValue, Collectors.toUnmodifiableSet())));
    }

    /** Reads {@code NAME=VALUE}, separated by commas. A value may contain spaces, as the names of groups do. */
    List<Map.Entry<String, String>> pairs(String key) throws SettingsException {
        List<Map.Entry<String, String>> pairs = new ArrayList<>();
        for (String text : values.isSet(key) ? values.text(key).split(",", -1) : new String[0]) {
            Matcher pair = PAIR.matcher(text.strip());
            if (!pair.matches() || RUN_ON.matcher(pair.group(2)).find() || StrayText.invisible(text) != null) {
                throw values.notAllowed(key);
            }
            pairs.add(Map.entry(pair.group(1), pair.group(2)));
        }
        return pairs;
    }

    private URI keysFile() throws SettingsException {
        for (String key : List.of(OIDC_KEYS_CA, OIDC_KEYS_TOKEN_FILE)) {
            if (values.isSet(key)) {
                throw new SettingsException(
                        key + " is set, and " + OIDC_KEYS + " is a file",
                        "It has an effect only when the keys come from a server.",
                        "Remove it, or set " + OIDC_KEYS + " to an https URL.");
            }
        }
        return file(OIDC_KEYS).toUri();
    }

    private URI url(String key) throws SettingsException {
        try {
            return new URI(values.text(key));
        } catch (URISyntaxException e) {
            throw refusedUnshown(key, "It is not a valid URL: " + e.getReason() + ".");
        }
    }

    URI secureUrl(String key) throws SettingsException {
        URI url = url(key);
        if (!SsoSettings.isSecure(url) || url.getRawQuery() != null || url.getRawFragment() != null) {
            throw refusedUnshown(
                    key,
                    "A URL must begin with https:// and a host, without user, password, query or fragment. Only a"
                            + " loopback address may use http://.");
        }
        return url;
    }

    private URI keysUrl() throws SettingsException {
        URI url = url(OIDC_KEYS);
        if (!"https".equals(url.getScheme()) || url.getHost() == null || url.getUserInfo() != null) {
            throw refusedUnshown(OIDC_KEYS, "A URL must begin with https:// and a host, without user or password.");
        }
        return url;
    }

    void requireTogether(String... keys) throws SettingsException {
        for (String key : keys) {
            requireFor(key, keys);
        }
    }

    void requireFor(String needed, String... dependents) throws SettingsException {
        for (String dependent : dependents) {
            if (values.isSet(dependent) && !values.isSet(needed)) {
                throw new SettingsException(
                        dependent + " is set without " + needed,
                        "It has no effect on its own.",
                        "Set " + needed + " too, or remove " + dependent + ".");
            }
        }
    }

    @Nullable
    Path fileIfSet(String key) throws SettingsException {
        return values.isSet(key) ? file(key) : null;
    }

    Path file(String key) throws SettingsException {
        String text = values.text(key);
        String strange =
                text.contains("-----BEGIN") ? "It is the content of a file, not a path." : StrayText.inPath(text);
        if (strange != null) {
            throw refusedUnshown(key, strange);
        }
        try {
            return Path.of(text).toAbsolutePath();
        } catch (InvalidPathException e) {
            throw refusedUnshown(key, e.getReason() + ".");
        }
    }

    @Nullable
    String wordIfSet(String key) throws SettingsException {
        return values.isSet(key) ? word(key) : null;
    }

    String word(String key) throws SettingsException {
        String text = values.text(key);
        if (!text.matches("[^\\s\"']+") || StrayText.invisible(text) != null) {
            throw refusedUnshown(key, "It is empty, or contains spaces, quotes or invisible characters.");
        }
        return text;
    }

    boolean flag(String key) throws SettingsException {
        return values.choice(key, new Boolean[] {true, false});
    }

    /** The value is left out, since it may be the secret itself in place of its path. */
    private SettingsException refusedUnshown(String key, String why) throws SettingsException {
        return new SettingsException(
                "The value of " + key + " (" + values.written(key).origin() + ") is not allowed",
                why,
                "Specify " + WrittenSettings.setting(key).allowed() + ", and nothing else.");
    }
}
