package io.thalweg.broker.kafka.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.admin.LaggingMetadata;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class FetchApiTest {
    @ParameterizedTest
    @CsvSource({"true, 5, false", "true, 6, true", "false, 6, false"})
    void shouldSendFromFilesOnlyFromLevelSix(boolean sendfile, int level, boolean expected) {
        assertThat(FetchApi.allowsFiles(sendfile, new LaggingMetadata(1, level).image()))
                .isEqualTo(expected);
    }
}
