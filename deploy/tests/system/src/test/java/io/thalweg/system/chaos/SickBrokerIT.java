package io.thalweg.system.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.disk.Shim;
import io.thalweg.system.chaos.history.Finding;
import io.thalweg.system.chaos.nemesis.Sickness;
import io.thalweg.system.chaos.network.NetworkKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * One sick broker never stops the cluster. The cases of a test share one cluster under the chaos load, whose history is
 * checked at the end. Only outcomes are asserted; {@code deploy/availability.sh} measures the times.
 */
final class SickBrokerIT {
    private static final int MAX_SHOWN = 20;

    private interface Script {
        void run(SickBrokerCases cases) throws InterruptedException;
    }

    @Test
    void shouldServeClientsAndLoseNothingWithOneSickBroker() throws Exception {
        run(cases -> {
            cases.sanctionNobodyForStarvation();
            cases.surviveAndReturnUnaided(Sickness.HUNG_SYNCS, cases.metadataFollower());
            cases.survive(Sickness.HUNG_DISK, cases.metadataLeader());
            cases.survive(Sickness.VERY_SLOW_SYNCS, cases.metadataLeader());
            cases.survive(Sickness.REPEATED_PAUSES, cases.metadataFollower());
            cases.survive(Sickness.LOSSY_LINK, cases.metadataFollower());
            cases.surviveShortPausesBesideASilentBroker();
            cases.demoteNobodyIfAllDisksAreSlow();
            cases.serveThroughAllBrokers();
            cases.surviveSecondCrashAndOutage();
        });
    }

    @ParameterizedTest
    @EnumSource(Sickness.class)
    @ReleaseOnly("takes a minute per fault; the other test has one fault of each class")
    void shouldRecoverInEitherRoleWithoutAnOperator(Sickness sickness) throws Exception {
        run(cases -> {
            cases.surviveAndReturnUnaided(sickness, cases.metadataFollower());
            cases.surviveAndReturnUnaided(sickness, cases.metadataLeader());
        });
    }

    private static void run(Script script) throws Exception {
        Path folder = Files.createTempDirectory("thalweg-sick-");
        System.out.println("brokers in " + folder);
        Optional<Shim> shim = Shim.compile(folder.resolve("shim")).map(Shim::withoutRecording);
        assumeTrue(shim.isPresent(), "disk faults need Linux and a C compiler (cc)");

        List<Finding> findings = new ChaosRun(folder, 1, System.out::println, shim, List.of(), NetworkKind.best())
                .withDefaultSessionTimeout()
                .run((brokers, client, nemesis, applications) ->
                        script.run(new SickBrokerCases(brokers, client, nemesis, applications)));

        assertThat(findings.stream().limit(MAX_SHOWN))
                .as("%d findings; logs and data are in %s", findings.size(), folder)
                .isEmpty();
        Folders.delete(folder);
    }
}
