package io.thalweg.objectstore;

import io.thalweg.codec.file.TextFiles;
import io.thalweg.objectstore.ObjectStoreException.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/** The profile that {@code AWS_PROFILE} selects in the AWS credentials file and config file. Not thread-safe. */
final class AwsProfile {

    private static final String DEFAULT_NAME = "default";

    private final String name;
    private final @Nullable Path credentialsFile;
    private final @Nullable Path configFile;
    private final Map<String, String> inNamedFile;
    private @Nullable ProfileFile parsed;

    /** @param option a credentials file that must exist, and replaces both standard files */
    AwsProfile(Environment environment, @Nullable Path option) {
        String variable = "AWS_SHARED_CREDENTIALS_FILE";
        name = Objects.requireNonNullElse(environment.variable("AWS_PROFILE"), DEFAULT_NAME);
        credentialsFile = option != null ? option : standardFile(environment, variable, "credentials");
        configFile = option != null ? null : standardFile(environment, "AWS_CONFIG_FILE", "config");
        inNamedFile = credentialsFile != null
                        && (option != null || (environment.variable(variable) != null && Files.exists(credentialsFile)))
                ? section(credentialsFile, name)
                : Map.of();
    }

    private static @Nullable Path standardFile(Environment environment, String variable, String fileName) {
        String named = environment.variable(variable);
        String home = environment.variable("HOME");
        if (named != null) {
            return home != null && named.startsWith("~/") ? Path.of(home, named.substring(2)) : Path.of(named);
        }
        return home == null ? null : Path.of(home, ".aws", fileName);
    }

    /** A variable, or else a key of the profile. Unusable files count as empty, as for the region. */
    static @Nullable String setting(Environment environment, @Nullable String option, String variable, String key) {
        String value = environment.variable(variable);
        try {
            return value != null
                    ? value
                    : new AwsProfile(environment, option == null ? null : Path.of(option))
                            .property(key)
                            .filter(found -> !found.isBlank())
                            .orElse(null);
        } catch (IllegalArgumentException | ObjectStoreException e) {
            return null;
        }
    }

    String name() {
        return name;
    }

    /**
     * The profile's settings by upper-case name, if the credentials file was named explicitly. Such a file may have a
     * byte order mark, names in any case, and lines before the first section, none of which the SDK's parser accepts.
     */
    Map<String, String> inNamedFile() {
        return inNamedFile;
    }

    /** Whether the named file's access key only serves to assume a role. */
    boolean assumesRole() {
        return inNamedFile.containsKey("ROLE_ARN") && inNamedFile.containsKey("SOURCE_PROFILE");
    }

    boolean hasCredentials() {
        return Stream.of("aws_access_key_id", "role_arn", "credential_process", "sso_account_id", "login_session")
                .anyMatch(key -> property(key).isPresent());
    }

    /** Whether a profile was selected by name, and neither file has it. */
    boolean isMissing() {
        return !name.equals(DEFAULT_NAME) && files().profile(name).isEmpty();
    }

    /** A clause for an error message. */
    String lackOfKey() {
        return (credentialsFile == null ? "the AWS credentials file" : credentialsFile.toString())
                + " has no aws_access_key_id and aws_secret_access_key under [" + name + "]";
    }

    @Nullable
    String region() {
        try {
            return property("region").filter(region -> !region.isBlank()).orElse(null);
        } catch (IllegalArgumentException | ObjectStoreException e) {
            // The credentials come from elsewhere, or from a file that only our own parser accepts.
            String named = inNamedFile.getOrDefault("REGION", "").strip();
            return named.isEmpty() ? null : named;
        }
    }

    AwsCredentialsProvider provider() {
        return ProfileCredentialsProvider.builder()
                .profileFile(files())
                .profileName(name)
                .build();
    }

    private Optional<String> property(String key) {
        Optional<Profile> profile = files().profile(name);
        return profile.flatMap(found -> found.property(key));
    }

    private ProfileFile files() {
        if (parsed == null) {
            ProfileFile.Aggregator files = ProfileFile.aggregator();
            parse(credentialsFile, ProfileFile.Type.CREDENTIALS).ifPresent(files::addFile);
            parse(configFile, ProfileFile.Type.CONFIGURATION).ifPresent(files::addFile);
            parsed = files.build();
        }
        return parsed;
    }

    private static Optional<ProfileFile> parse(@Nullable Path file, ProfileFile.Type type) {
        if (file == null || !Files.isRegularFile(file)) {
            return Optional.empty();
        }
        try {
            return Optional.of(
                    ProfileFile.builder().content(text(file)).type(type).build());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + " is not a valid AWS profile file: " + e.getMessage(), e);
        }
    }

    /** Lines before the first section belong to every profile. */
    private static Map<String, String> section(Path file, String profile) {
        Map<String, String> values = new HashMap<>();
        boolean inside = true;
        for (String line : text(file).lines().map(String::strip).toList()) {
            int equals = line.indexOf('=');
            if (line.startsWith("[")) {
                inside = line.equals("[" + profile + "]");
            } else if (inside && equals > 0) {
                values.put(line.substring(0, equals).strip().toUpperCase(Locale.ROOT), line.substring(equals + 1));
            }
        }
        return values;
    }

    private static String text(Path file) {
        try {
            return TextFiles.decode(Files.readAllBytes(file));
        } catch (IOException e) {
            throw ObjectStoreException.ofFile(
                    Kind.INVALID_CONFIG, "read", file, e, "check the path and its permissions");
        }
    }
}
