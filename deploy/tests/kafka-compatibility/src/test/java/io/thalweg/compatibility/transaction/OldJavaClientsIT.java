package io.thalweg.compatibility.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.compatibility.program.JavaCopy;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import java.io.File;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The Java clients 2.8 and 3.9, which use transaction version 1, as two members of a group that copies a topic. */
@ReleaseOnly("runs two old clients through three broker failures")
@ExtendWith(SharedCluster.class)
final class OldJavaClientsIT {
    private final Cluster cluster;

    OldJavaClientsIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldCopyExactlyOnceWhileEachBrokerIsKilled() {
        String[] versions = Jars.version("kafka-old-clients.versions").split(",");
        try (var copy = new ExactCopy(cluster, "old-java");
                Running older = member(copy, versions[1]);
                Running newer = member(copy, versions[2])) {
            awaitCommitsOfBoth(copy, older, newer);

            copy.killEachBroker(newer);

            awaitCommitsOfBoth(copy, older, newer);
            copy.assertExact();
            assertThat(List.of(older.out(), newer.out())).allMatch(output -> output.contains("aborted"));
        }
    }

    /** One member alone would also copy everything, so this shows that neither has failed. */
    private static void awaitCommitsOfBoth(ExactCopy copy, Running... members) {
        for (Running member : members) {
            int printed = member.out().length();
            member.await("a commit", () -> {
                copy.write(ExactCopy.PARTITIONS);
                return member.out().indexOf("committed", printed) >= 0;
            });
        }
    }

    private Running member(ExactCopy copy, String version) {
        String classPath = "target/test-classes" + File.pathSeparator + Jars.classPath("clients", version);
        return Program.java(classPath, JavaCopy.class.getName())
                .with(cluster.bootstrap(), copy.source(), copy.target(), "old-java-" + version)
                .start();
    }
}
