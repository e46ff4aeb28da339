package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.ConnectWorker;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Postgres;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Debezium follows a table of PostgreSQL. Skipped where that is not installed. */
@ReleaseOnly("runs Debezium and PostgreSQL, which are outside programs")
@ExtendWith(SharedCluster.class)
final class DebeziumIT {
    private static final String TOPIC = "shop.public.orders";
    private static final JsonMapper JSON = new JsonMapper();

    private final Cluster cluster;

    DebeziumIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldTellTheSnapshotAndEveryChange() throws IOException {
        assumeTrue(Postgres.isInstalled(), "needs PostgreSQL");
        Path debezium = Jars.folder("debezium", Jars.version("kafka-debezium.version"));
        try (Postgres database = new Postgres();
                ConnectWorker worker = new ConnectWorker(cluster, "debezium", debezium)) {
            database.execute(
                    "create table orders (id int primary key, state text); insert into orders values (1, 'a')");
            worker.awaitReady();
            worker.put("shop", settings(database));
            worker.process().await("the snapshot", () -> cluster.read(TOPIC).size() == 1);

            database.execute("insert into orders values (2, 'b'); update orders set state = 'c' where id = 1;"
                    + " delete from orders where id = 2");

            worker.process().await("the changes", () -> cluster.read(TOPIC).size() >= 5);
            assertThat(cluster.read(TOPIC).stream().map(DebeziumIT::change))
                    .containsExactly(
                            "Struct{id=1} r a",
                            "Struct{id=2} c b",
                            "Struct{id=1} u c",
                            "Struct{id=2} d ",
                            "Struct{id=2} tombstone");
        }
    }

    private static Map<String, String> settings(Postgres database) {
        return Map.ofEntries(
                Map.entry("connector.class", "io.debezium.connector.postgresql.PostgresConnector"),
                Map.entry("plugin.name", "pgoutput"),
                Map.entry("database.hostname", "127.0.0.1"),
                Map.entry("database.port", Integer.toString(database.port())),
                Map.entry("database.user", Postgres.USER),
                Map.entry("database.dbname", "postgres"),
                Map.entry("topic.prefix", "shop"),
                Map.entry("topic.creation.default.partitions", "1"),
                Map.entry("topic.creation.default.replication.factor", "3"),
                Map.entry("value.converter", "org.apache.kafka.connect.json.JsonConverter"),
                Map.entry("value.converter.schemas.enable", "false"));
    }

    private static String change(ConsumerRecord<String, String> record) {
        String value = record.value();
        if (value == null) {
            return record.key() + " tombstone";
        }
        JsonNode event = JSON.readTree(value);
        return record.key() + " " + event.get("op").asString() + " "
                + event.at("/after/state").asString("");
    }
}
