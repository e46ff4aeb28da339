package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.ConnectWorker;
import io.thalweg.compatibility.rig.Jars;
import io.thalweg.compatibility.rig.Postgres;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.SharedCluster;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.chaos.cluster.Patience;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
    private static final int BROKERS = 3;
    private static final JsonMapper JSON = new JsonMapper();

    private final Cluster cluster;
    private final List<String> expected = new ArrayList<>();

    DebeziumIT(Cluster cluster) {
        this.cluster = cluster;
    }

    @Test
    void shouldDeliverTheSnapshotAndEveryChangeOnceWhileBrokersAreKilled() throws IOException {
        assumeTrue(Postgres.isInstalled(), "needs PostgreSQL");
        Path debezium = Jars.folder("debezium", Jars.version("kafka-debezium.version"));
        try (Postgres database = new Postgres();
                ConnectWorker worker =
                        new ConnectWorker(cluster, "debezium", "exactly.once.source.support=enabled\n", debezium)) {
            database.execute(
                    "create table orders (id int primary key, state text); insert into orders values (0, 'a')");
            expected.add("Struct{id=0} r a");
            worker.awaitReady();
            worker.put("shop", settings(database));
            awaitEvents(worker, TOPIC, expected);

            // Every leader and every coordinator fails at least once.
            for (int broker = 1; broker <= BROKERS; broker++) {
                cluster.heal();
                Patience.await("an open transaction", Running.LIMIT, () -> {
                    changeRows(database);
                    return !cluster.admin().blockingTransactions(TOPIC).join().isEmpty();
                });
                cluster.kill(broker);
                changeRows(database);
                awaitEvents(worker, TOPIC, expected);
            }
            // Connect creates this table's topic, with three replicas, while the last broker is down.
            database.execute("create table refunds (like orders including all); insert into refunds values (0, 'a')");
            awaitEvents(worker, "shop.public.refunds", List.of("Struct{id=0} c a"));
            cluster.heal();
            changeRows(database);

            awaitEvents(worker, TOPIC, expected);
            assertThat(worker.runs("shop"))
                    .as(worker.get("/connectors/shop/status"))
                    .isTrue();
        }
    }

    private void changeRows(Postgres database) {
        int id = expected.size();
        database.execute("""
                insert into orders values (%1$d, 'b');
                update orders set state = '%1$d' where id = 0;
                delete from orders where id = %1$d
                """.formatted(id));
        String key = "Struct{id=" + id + "}";
        expected.addAll(List.of(key + " c b", "Struct{id=0} u " + id, key + " d ", key + " tombstone"));
    }

    private void awaitEvents(ConnectWorker worker, String topic, List<String> events) {
        worker.process()
                .await(
                        events.size() + " events in " + topic,
                        () -> cluster.read(topic).size() >= events.size());
        assertThat(cluster.read(topic).stream().map(DebeziumIT::change)).containsExactlyElementsOf(events);
    }

    private static Map<String, String> settings(Postgres database) {
        return Map.ofEntries(
                Map.entry("connector.class", "io.debezium.connector.postgresql.PostgresConnector"),
                Map.entry("exactly.once.support", "required"),
                // Keeps a transaction open long enough to be interrupted.
                Map.entry("transaction.boundary", "interval"),
                Map.entry("transaction.boundary.interval.ms", "3000"),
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
