package io.thalweg.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.config.ListenersSettings.MostConnections;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class OpenFilesTest {

    private static final MostConnections USUAL = new MostConnections(5_000, 1_000);

    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(longs = {9_000, 65_536, Long.MAX_VALUE})
    void shouldAllowWhatIsWantedWhereTheLimitHasRoom(long limit) {
        assertThat(new OpenFiles(limit).bound(USUAL, warnings::add)).isEqualTo(USUAL);
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1_024, 4_096, 8_000})
    void shouldKeepAQuarterForTheStoreWhereItHasNot(long limit) {
        MostConnections bound = new OpenFiles(limit).bound(USUAL, warnings::add);

        assertThat(bound.client() + bound.peer() + 320L).isBetween(limit / 2, limit - limit / 4);
        assertThat(bound.client()).isGreaterThan(bound.peer());
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("may open " + limit + " files", "6000 connections", "LimitNOFILE=", "Allow 9000 files");
    }

    @Test
    void shouldLeaveABoundThatFits() {
        MostConnections few = new MostConnections(100, 20);

        assertThat(new OpenFiles(1_024).bound(few, warnings::add)).isEqualTo(few);
        assertThat(new OpenFiles(64).bound(few, warnings::add)).isEqualTo(new MostConnections(16, 16));
    }

    @Test
    void shouldKnowTheLimitOfThisProcess() {
        assertThat(OpenFiles.ofProcess().limit()).isPositive();
    }
}
