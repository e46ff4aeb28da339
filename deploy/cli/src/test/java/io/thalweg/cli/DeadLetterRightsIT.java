package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.listener.Listener;
import io.thalweg.client.api.listener.Retry;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code thalweg dead-letter} over TLS, as a user who gets the documented rights one after the other. */
final class DeadLetterRightsIT {
    @TempDir
    private Path folder;

    @Test
    void shouldNameAMissingRightAndKeepTheLetterWaiting() {
        try (var cluster = new CopiedCluster(folder.resolve("cluster"))) {
            cluster.run("topic create parcels").ended(0);
            giveUpTwoParcels(cluster.client());
            cluster.run("user create ann").ended(0);
            cluster.run("token create ann --file", folder.resolve("token")).ended(0);

            asAnn(cluster, "list dead").ended(4, "FORBIDDEN");
            cluster.run("acl allow ann --topic dead --operation read").ended(0);
            asAnn(cluster, "show dead 0:0").ended(0, "no truck");
            asAnn(cluster, "list dead").ended(4, "FORBIDDEN", "dead.resolved");
            cluster.run("acl allow ann --group dead.resolved --operation read").ended(0);
            asAnn(cluster, "discard dead --error cup --yes").ended(0);
            asAnn(cluster, "redeliver dead --yes").ended(4, "FORBIDDEN");
            assertThat(asAnn(cluster, "list dead").ended(0).json()).hasSize(1);

            cluster.run("acl allow ann --topic parcels --operation write").ended(0);
            asAnn(cluster, "redeliver dead --yes").ended(4, "FORBIDDEN", "--to TOPIC");
            asAnn(cluster, "redeliver dead --yes --to parcels").ended(4, "FORBIDDEN", "DESCRIBE on the group");
            cluster.run("acl allow ann --group shipping --operation describe").ended(0);
            asAnn(cluster, "redeliver dead --yes --to parcels").ended(0);
            assertThat(asAnn(cluster, "list dead").ended(0).json()).isEmpty();
            assertThat(cluster.run("consume parcels --group shipping --until-end")
                            .ended(0)
                            .lines())
                    .singleElement()
                    .asString()
                    .contains("tea");
        }
    }

    private CommandRun asAnn(CopiedCluster cluster, String words) {
        return cluster.run("dead-letter " + words + " --token-file", folder.resolve("token"));
    }

    private static void giveUpTwoParcels(ThalwegClient client) {
        try (var producer = client.producer(Serdes.string(), Serdes.string()).build();
                Listener listener = client.listener(Serdes.string(), Serdes.string())
                        .group("shipping")
                        .topics("parcels")
                        .retry(Retry.none())
                        .deadLetters("dead")
                        .start((record, out) -> {
                            throw new IOException("no truck for " + record.value());
                        })) {
            producer.sendAndWait(ProducerRecord.of("parcels", "ada", "tea"));
            producer.sendAndWait(ProducerRecord.of("parcels", "ada", "cup"));
            await().atMost(CopiedCluster.PATIENCE).until(() -> listener.health().deadLetters() == 2);
        }
    }
}
