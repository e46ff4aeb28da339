package io.thalweg.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;

/** Access keys and profiles. {@code S3CredentialsIT} covers roles. */
final class S3CredentialsTest {

    private final Map<String, String> variables = new HashMap<>();

    @TempDir
    private Path home;

    @BeforeEach
    void writeProfiles() throws IOException {
        // As the build does, for a run outside of it.
        System.setProperty("aws.disableEc2Metadata", "true");
        variables.put("HOME", home.toString());
        Files.createDirectory(home.resolve(".aws"));
        write(".aws/credentials", "[default]\naws_access_key_id = home\naws_secret_access_key = s\n");
        write(".aws/config", """
                [profile backup]
                region = eu-north-1
                aws_access_key_id = configured
                aws_secret_access_key = s
                """);
    }

    @Test
    void shouldPreferTheOptionThenTheKeyVariablesThenTheNamedFileThenTheHomeDirectory() throws IOException {
        assertThat(keyId(null)).isEqualTo("home");

        variables.put("AWS_SHARED_CREDENTIALS_FILE", keyFile("named"));
        assertThat(keyId(null)).isEqualTo("named");

        variables.putAll(Map.of("AWS_ACCESS_KEY_ID", "variable", "AWS_SECRET_ACCESS_KEY", "s"));
        assertThat(keyId(null)).isEqualTo("variable");

        assertThat(keyId(keyFile("option"))).isEqualTo("option");
    }

    @Test
    void shouldTakeTheRegionOfTheProfileWithAKeyFromElsewhere() throws IOException {
        write(".aws/config", "[default]\nregion = eu-west-3\n");

        variables.put("AWS_SHARED_CREDENTIALS_FILE", keyFile("named"));
        assertThat(find(null).region()).isEqualTo("eu-west-3");
        variables.putAll(Map.of("AWS_ACCESS_KEY_ID", "variable", "AWS_SECRET_ACCESS_KEY", "s"));
        assertThat(find(null).region()).isEqualTo("eu-west-3");
        write(".aws/config", "malformed");
        assertThat(find(null).region()).isNull();
    }

    @Test
    void shouldGiveUpOnASourceThatHangs() {
        var response = new CompletableFuture<String>();

        assertThatThrownBy(() -> S3Credentials.from("the role", response::join, Duration.ofMillis(20)))
                .hasMessageContaining("the role provides no credentials: timed out");
        response.complete("");
    }

    @Test
    void shouldTakeKeyAndRegionFromTheSelectedProfile() {
        variables.put("AWS_PROFILE", "backup");

        assertThat(keyId(null)).isEqualTo("configured");
        assertThat(find(null).region()).isEqualTo("eu-north-1");
    }

    @Test
    void shouldReadANamedFileWithoutASection() throws IOException {
        String file = write("env", "\uFEFFAWS_ACCESS_KEY_ID=k\r\nAWS_SECRET_ACCESS_KEY=s\r\nAWS_SESSION_TOKEN=t\r\n");

        assertThat(find(file).provider().resolveCredentials()).isEqualTo(AwsSessionCredentials.create("k", "s", "t"));
    }

    @Test
    void shouldNotUseAnotherIdentityIfTheChosenSourceIsIncomplete() throws IOException {
        String empty = write("empty", "[default]\n");
        assertThatThrownBy(() -> find(empty)).hasMessageStartingWith(empty + " has no aws_access_key_id");
        assertThatThrownBy(() -> find(home.resolve("absent").toString())).hasMessageContaining("absent");

        variables.put("AWS_PROFILE", "misspelt");
        assertThatThrownBy(() -> find(null)).hasMessageEndingWith("under [misspelt]");

        variables.put("AWS_ACCESS_KEY_ID", "without-a-secret");
        assertThatThrownBy(() -> find(null)).hasMessageContaining("AWS_SECRET_ACCESS_KEY");
    }

    @Test
    void shouldNameAMalformedFileWithoutQuotingIt() throws IOException {
        write(".aws/credentials", "[default]\naws_secret_access_key hunter2\n");

        assertThatThrownBy(() -> find(null))
                .hasMessageContaining(".aws/credentials is not a valid")
                .hasMessageNotContaining("hunter2");
    }

    private String keyFile(String key) throws IOException {
        return write(key, "[default]\naws_access_key_id = " + key + "\naws_secret_access_key = s\n");
    }

    private String write(String name, String text) throws IOException {
        return Files.writeString(home.resolve(name), text).toString();
    }

    private String keyId(@Nullable String option) {
        return find(option).provider().resolveCredentials().accessKeyId();
    }

    private S3Credentials find(@Nullable String option) {
        return S3Credentials.find(new Environment(variables), option);
    }
}
