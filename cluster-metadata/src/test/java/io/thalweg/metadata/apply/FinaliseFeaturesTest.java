package io.thalweg.metadata.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FinaliseFeaturesTest {

    private final ClusterFixture cluster = new ClusterFixture();

    /** A life of a broker whose software supports a level. */
    private static Command.RegisterBroker life(int id, int life, int level) {
        BrokerRegistration plain = ClusterFixture.registration(id, life, RestartKind.LOSSY, 0, 0);
        return new Command.RegisterBroker(new BrokerRegistration(
                plain.id(),
                plain.incarnation(),
                plain.storageId(),
                plain.listeners(),
                plain.rack(),
                plain.restartKind(),
                plain.previousEpoch(),
                plain.storagePosition(),
                plain.lossyPartitions(),
                level));
    }

    private int level() {
        return cluster.image().counters().featureLevel();
    }

    @Test
    void shouldBeginAtTheLevelOfTheFirstBroker() {
        cluster.accept(life(1, 1, 2));
        cluster.accept(life(2, 1, 3));
        assertThat(level()).isEqualTo(2);
    }

    @Test
    void shouldFinaliseOnceEveryBrokerSupportsTheLevel() {
        cluster.accept(life(1, 1, 1));
        cluster.accept(life(2, 1, 2));
        assertThat(cluster.reject(new Command.FinaliseFeatures(2)))
                .isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);

        cluster.accept(life(1, 2, 2));
        cluster.accept(new Command.FinaliseFeatures(2));

        assertThat(level()).isEqualTo(2);
        cluster.accept(new Command.FinaliseFeatures(2));
        assertThat(level()).isEqualTo(2);
    }

    @Test
    void shouldTakeTheOldSoftwareBackUntilThen() {
        cluster.accept(life(1, 1, 1));
        cluster.accept(life(1, 2, 2));
        cluster.accept(life(1, 3, 1));

        cluster.accept(life(1, 4, 2));
        cluster.accept(new Command.FinaliseFeatures(2));

        assertThat(cluster.reject(life(1, 5, 1))).isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
        assertThat(cluster.reject(life(2, 1, 1))).isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldRunBesideAReleaseUntilTheCurrentLevelIsFinalised(int released) {
        var finalise = new Command.FinaliseFeatures(FeatureLevel.SUPPORTED);
        cluster.accept(life(1, 1, released));
        cluster.accept(life(2, 1, FeatureLevel.SUPPORTED));
        assertThat(level()).isEqualTo(released);
        assertThat(cluster.reject(finalise)).isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);

        cluster.accept(life(1, 2, FeatureLevel.SUPPORTED));
        cluster.accept(finalise);

        assertThat(level()).isEqualTo(FeatureLevel.SUPPORTED);
        assertThat(cluster.reject(life(1, 3, released))).isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
    }

    @Test
    void shouldNeverGoBack() {
        cluster.accept(life(1, 1, 2));
        assertThat(cluster.reject(new Command.FinaliseFeatures(1))).isEqualTo(RejectionReason.INVALID_REQUEST);
    }
}
