package io.thalweg.client.api.security;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The brokers of one cluster, whom to trust and a credential, as a properties file (UTF-8) has them. It holds paths and
 * no secrets. Immutable.
 *
 * <p>Keys: {@code bootstrap}; {@code tls = true} or {@code tls.ca}; and at most one of {@code token.file}, {@code user}
 * with {@code password.file}, and {@code tls.certificate} with {@code tls.key}. Any other key is an error, since a
 * misspelt one could switch encryption off. Values may be quoted. A relative path is resolved against the directory of
 * the file, and {@code ~/} is the home directory.
 */
public final class Profile {

    public static final String BOOTSTRAP = "bootstrap";
    public static final String TLS = "tls";
    public static final String TLS_CA = "tls.ca";

    /** The former name of {@link #TLS_CA}. {@link #values} uses it, so that older clients can read saved profiles. */
    public static final String TLS_AUTHORITIES = "tls.authorities";

    public static final String TLS_CERTIFICATE = "tls.certificate";
    public static final String TLS_KEY = "tls.key";
    public static final String TOKEN_FILE = "token.file";
    public static final String USER = "user";
    public static final String PASSWORD_FILE = "password.file";

    private static final List<String> KEYS =
            List.of(BOOTSTRAP, TLS, TLS_CA, TLS_CERTIFICATE, TLS_KEY, TOKEN_FILE, USER, PASSWORD_FILE);
    private static final Set<String> PATHS =
            Set.of(TLS_AUTHORITIES, TLS_CERTIFICATE, TLS_KEY, TOKEN_FILE, PASSWORD_FILE);

    private final Map<String, String> values;
    private final List<BrokerAddress> bootstrap;

    private Profile(Map<String, String> given, Path folder) {
        Map<String, String> resolved = new TreeMap<>();
        given.forEach((key, value) -> {
            // If the file is not a profile but a token, that is the key.
            String shown = key.matches("[A-Za-z._-]{1,24}") && !value.isEmpty() ? "the key " + key : "a key";
            require(
                    KEYS.contains(key) || key.equals(TLS_AUTHORITIES),
                    shown + " is unknown; the keys are " + String.join(", ", KEYS));
            require(!value.isBlank(), key + " has no value");
            String name = key.equals(TLS_CA) ? TLS_AUTHORITIES : key;
            String text = PATHS.contains(name)
                    ? folder.resolve(ProfileText.expand(value.strip())).toString()
                    : value.strip();
            String other = resolved.put(name, text);
            require(
                    other == null || other.equals(text),
                    "tls.ca and its former name tls.authorities differ; remove one");
        });
        resolved.computeIfPresent(TLS, (key, value) -> value.toLowerCase(Locale.ROOT));
        values = Collections.unmodifiableMap(resolved);
        String addresses = values.get(BOOTSTRAP);
        bootstrap = addresses == null ? List.of() : BrokerAddress.parseList(addresses);
        String tls = values.getOrDefault(TLS, "true");
        require(tls.equals("true") || tls.equals("false"), "tls must be true or false, with nothing else on its line");
        require(tls.equals("true") || !hasTlsFiles(), "tls is false, but files for TLS are named");
        require(has(TLS_CERTIFICATE) == has(TLS_KEY), "tls.certificate and tls.key need each other");
        require(has(USER) || !has(PASSWORD_FILE), "password.file needs user");
        require(
                Stream.of(TOKEN_FILE, USER, TLS_CERTIFICATE).filter(this::has).count() <= 1,
                "only one of token.file, user and tls.certificate may be given");
    }

    /** Where named profiles are: {@code THALWEG_PROFILE_DIR}, by default {@code ~/.thalweg/profiles}. */
    public static Path defaultFolder() {
        return ProfileText.expand(variable("THALWEG_PROFILE_DIR").orElse("~/.thalweg/profiles"));
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }

    /**
     * The file of the profile of that name, whether it exists or not.
     *
     * @throws IllegalArgumentException if no profile can have the name
     */
    public static Path fileOf(Path folder, String name) {
        require(
                name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,99}"),
                "the name of a profile has letters, digits, dots, underscores and dashes, unlike '" + name + "'");
        return folder.resolve(name + ".properties");
    }

    /** Reads the profile of that name from the {@link #defaultFolder}; fails as {@link #read} does. */
    public static Profile named(String name) {
        return read(fileOf(defaultFolder(), name));
    }

    /**
     * Reads a profile. The files that it names are not opened yet.
     *
     * @throws ThalwegException with {@code INVALID_CONFIG} if the file is missing or wrong
     */
    public static Profile read(Path file) {
        try (Reader text = new StringReader(SecretFile.decode(Files.readAllBytes(file)))) {
            Properties properties = new Properties();
            properties.load(text);
            Map<String, String> values = new TreeMap<>();
            properties.forEach((key, value) -> values.put(key.toString(), ProfileText.unquote(value.toString())));
            return new Profile(
                    values, Objects.requireNonNull(file.toAbsolutePath().getParent()));
        } catch (NoSuchFileException e) {
            throw unusable(file, "does not exist");
        } catch (IOException e) {
            throw unusable(file, "cannot be read: " + e);
        } catch (IllegalArgumentException e) {
            throw unusable(file, "is wrong: " + e.getMessage());
        }
    }

    /**
     * A profile of these keys and values. Relative paths begin at the working directory.
     *
     * @throws IllegalArgumentException if they are wrong
     */
    public static Profile of(Map<String, String> values) {
        return new Profile(values, Path.of("").toAbsolutePath());
    }

    /** The keys that are given, with absolute paths. The CA file is under {@link #TLS_AUTHORITIES}. */
    public Map<String, String> values() {
        return values;
    }

    /** Empty if it names no brokers. */
    public List<BrokerAddress> bootstrap() {
        return bootstrap;
    }

    /** Empty for plaintext. */
    public Optional<Tls> tls() {
        if (has(TLS_AUTHORITIES)) {
            return Optional.of(Tls.trusting(path(TLS_AUTHORITIES)));
        }
        return hasTlsFiles() || "true".equals(values.get(TLS)) ? Optional.of(Tls.trustingSystem()) : Optional.empty();
    }

    /** Empty if it has none, or a user whose password must be asked for. */
    public Optional<Credentials> credentials() {
        String user = values.get(USER);
        if (user != null && has(PASSWORD_FILE)) {
            return Optional.of(Credentials.passwordFile(user, path(PASSWORD_FILE)));
        }
        if (has(TLS_CERTIFICATE)) {
            return Optional.of(Credentials.certificate(path(TLS_CERTIFICATE), path(TLS_KEY)));
        }
        return has(TOKEN_FILE) ? Optional.of(Credentials.tokenFile(path(TOKEN_FILE))) : Optional.empty();
    }

    private boolean hasTlsFiles() {
        return has(TLS_AUTHORITIES) || has(TLS_CERTIFICATE);
    }

    private boolean has(String key) {
        return values.containsKey(key);
    }

    private Path path(String key) {
        return Path.of(Objects.requireNonNull(values.get(key)));
    }

    private static void require(boolean met, String otherwise) {
        if (!met) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    private static ThalwegException unusable(Path file, String why) {
        return ThalwegException.of(
                ErrorReason.INVALID_CONFIG, "the profile " + file + " " + why, Map.of("file", file.toString()), null);
    }

    @Override
    public String toString() {
        return "Profile" + values;
    }
}
