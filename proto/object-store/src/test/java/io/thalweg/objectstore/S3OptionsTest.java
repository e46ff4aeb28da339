package io.thalweg.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Only parses settings; no name is resolved. */
final class S3OptionsTest {

    private static S3Options options(String authority, Map<String, String> variables) {
        return S3Options.find(URI.create("https://" + authority), new Environment(variables), null);
    }

    @ParameterizedTest
    @CsvSource({
        "s3-fips.us-east-1.amazonaws.com,'',true",
        "s3.oss-cn-hangzhou.aliyuncs.com,auto,true",
        "s3.oss-cn-hangzhou.aliyuncs.com,path,false",
        "s3.eu-west-1.amazonaws.com,'',false"
    })
    void shouldUseAVirtualHostWhereTheServerNeedsOne(String host, String style, boolean virtual) {
        assertThat(options(host, Map.of("AWS_S3_ADDRESSING_STYLE", style)).virtualHosted())
                .isEqualTo(virtual);
    }

    @Test
    void shouldReadTheProfile(@TempDir Path directory) throws IOException {
        Path config = Files.writeString(
                directory.resolve("config"),
                "[default]\ns3 =\n  addressing_style = virtual\n[profile private]\nca_bundle = absent.pem\n");

        Map<String, String> variables = Map.of("AWS_CONFIG_FILE", config.toString());
        assertThat(options("s3.eu-west-1.amazonaws.com", variables).virtualHosted())
                .isTrue();
        assertThat(options("minio:9000", variables)).isEqualTo(S3Options.DEFAULT);
        assertThat(options("s3-1.eu-west-1.elb.amazonaws.com", variables)).isEqualTo(S3Options.DEFAULT);
        assertThat(options("localhost", Map.of("AWS_CONFIG_FILE", config.toString(), "AWS_PROFILE", "private")))
                .isEqualTo(S3Options.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource({"HTTPS_PROXY,http://127.0.0.1:3128", "HTTPS_PROXY,socks5://127.0.0.1", "AWS_CA_BUNDLE,/dev/null"})
    void shouldIgnoreVariablesThatAreMeantForOtherPrograms(String name, String value) {
        assertThat(options("minio:9000", Map.of(name, value))).isEqualTo(S3Options.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource({
        "s3.example.test,'',true",
        "s3.example.test,ample.test,true",
        "s3.example.test:9000,'other, .Example.test',false",
        "s3.example.test:9000,s3.example.test:9000,false",
        "s3.example.test:9000,s3.example.test:9001,true",
        "s3.example.test,*,false",
        "192.0.2.127,192.0.2.0/25,false",
        "192.0.2.128,192.0.2.0/25,true",
        "localhost:9000,'',false",
        "[::1]:9000,'',false"
    })
    void shouldUseTheProxyUnlessTheHostIsExempt(String authority, String exempt, boolean proxied) {
        S3Options found = options(
                authority,
                Map.of("AWS_S3_USE_PROXY", "true", "https_proxy", "user:secret@127.0.0.1:3128", "NO_PROXY", exempt));

        assertThat(String.valueOf(found.connections().proxy())).isEqualTo(proxied ? "127.0.0.1:3128" : "null");
    }

    @ParameterizedTest
    @CsvSource({
        "AWS_S3_ADDRESSING_STYLE,host",
        "AWS_S3_SSE,kms",
        "AWS_S3_STORAGE_CLASS,GLACIER",
        "HTTPS_PROXY,socks5://user:secret@127.0.0.1"
    })
    void shouldNameAnInvalidVariable(String name, String value) {
        assertThatThrownBy(() -> options("s3.localhost", Map.of("AWS_S3_USE_PROXY", "true", name, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(name)
                .hasMessageNotContaining("secret");
    }
}
