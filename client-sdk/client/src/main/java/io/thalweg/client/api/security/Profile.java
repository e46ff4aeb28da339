package io.thalweg.client.api.security;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.codec.file.TextFiles;
import io.thalweg.codec.file.UnreadableTextException;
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
 * The connection settings for one cluster: bootstrap brokers, trusted CAs and credentials. A profile is stored as a
 * UTF-8 properties file, and contains file paths instead of secrets. Immutable.
 *
 * <p>The keys are {@code bootstrap}; {@code tls = true} or {@code tls.ca}; and at most one of {@code token.file},
 * {@code user} with {@code password.file}, and {@code tls.certificate} with {@code tls.key}. Any other key is an error,
 * because a misspelled key could disable encryption. Values may be quoted. A relative path is resolved against the
 * directory of the file, and {@code ~/} is the home directory.
 */
public final class Profile {

    public static final String BOOTSTRAP = "bootstrap";
    public static final String TLS = "tls";
    public static final String TLS_CA = "tls.ca";

    /** The alias of {@link #TLS_CA} that {@link #values} and saved profiles use. */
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
        require(tls.equals("true") || !hasTlsFiles(), "tls is false, but TLS files are set");
        require(has(TLS_CERTIFICATE) == has(TLS_KEY), "tls.certificate and tls.key must be set together");
        require(has(USER) || !has(PASSWORD_FILE), "password.file needs user");
        require(
                Stream.of(TOKEN_FILE, USER, TLS_CERTIFICATE).filter(this::has).count() <= 1,
                "only one of token.file, user and tls.certificate may be given");
    }

    /**
     * Returns the directory of named profiles: {@code THALWEG_PROFILE_DIR}, or {@code ~/.thalweg/profiles} by default.
     */
    public static Path defaultFolder() {
        return ProfileText.expand(variable("THALWEG_PROFILE_DIR").orElse("~/.thalweg/profiles"));
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name)).filter(value -> !value.isEmpty());
    }

    /**
     * Returns the path of the profile with this name. The file does not have to exist.
     *
     * @throws IllegalArgumentException if the name is not a valid profile name
     */
    public static Path fileOf(Path folder, String name) {
        require(
                name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,99}"),
                "a profile name may contain only letters, digits, dots, underscores and dashes, but is '" + name + "'");
        return folder.resolve(name + ".properties");
    }

    /** Reads the profile with this name from the {@link #defaultFolder}. Fails like {@link #read}. */
    public static Profile named(String name) {
        return read(fileOf(defaultFolder(), name));
    }

    /**
     * Reads a profile, without opening the files that it refers to.
     *
     * @throws ThalwegException with {@code INVALID_CONFIG} if the file is missing or invalid
     */
    public static Profile read(Path file) {
        try (Reader text = new StringReader(TextFiles.decode(Files.readAllBytes(file)))) {
            Properties properties = new Properties();
            properties.load(text);
            Map<String, String> values = new TreeMap<>();
            properties.forEach((key, value) -> values.put(key.toString(), ProfileText.unquote(value.toString())));
            return new Profile(
                    values, Objects.requireNonNull(file.toAbsolutePath().getParent()));
        } catch (NoSuchFileException e) {
            throw unusable(file, "does not exist");
        } catch (UnreadableTextException | IllegalArgumentException e) {
            throw unusable(file, "is wrong: " + e.getMessage());
        } catch (IOException e) {
            throw unusable(file, "cannot be read: " + e);
        }
    }

    /**
     * Creates a profile from these settings. Relative paths are resolved against the working directory.
     *
     * @throws IllegalArgumentException if the settings are invalid
     */
    public static Profile of(Map<String, String> values) {
        return new Profile(values, Path.of("").toAbsolutePath());
    }

    /** The keys that are given, with absolute paths. The CA file is under {@link #TLS_AUTHORITIES}. */
    public Map<String, String> values() {
        return values;
    }

    /** Returns the bootstrap brokers, or an empty list if the profile has none. */
    public List<BrokerAddress> bootstrap() {
        return bootstrap;
    }

    /** Returns the TLS settings. Empty for plaintext. */
    public Optional<Tls> tls() {
        if (has(TLS_AUTHORITIES)) {
            return Optional.of(Tls.trusting(path(TLS_AUTHORITIES)));
        }
        return hasTlsFiles() || "true".equals(values.get(TLS)) ? Optional.of(Tls.trustingSystem()) : Optional.empty();
    }

    /** Returns the credentials. Empty if the profile has none, or if the user must be prompted for a password. */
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
