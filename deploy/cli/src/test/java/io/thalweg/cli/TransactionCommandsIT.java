package io.thalweg.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.serde.Serdes;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Commands on topics with committed, aborted and open transactions. Each test has its own topic. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TransactionCommandsIT {
    /** After two records, each with its marker. */
    private static final long FIRST_OPEN_OFFSET = 4;

    private final CopiedCluster source;
    private final CopiedCluster target;

    TransactionCommandsIT(@TempDir Path directory) {
        source = new CopiedCluster(directory.resolve("source"));
        target = new CopiedCluster(directory.resolve("target"));
    }

    @AfterAll
    void stop() {
        source.close();
        target.close();
    }

    @Test
    void shouldLeadFromAPartitionToItsTransactionAndAbortIt() {
        try (OpenTransaction open = prepare("stuck")) {
            JsonNode blocking =
                    source.run("topic describe stuck").ended(0).json().at("/partitions/0/blockingTransaction");
            long producer = blocking.get("producerId").asLong();
            long number = blocking.get("number").asLong();

            assertThat(blocking.get("lastStableOffset").asLong()).isEqualTo(FIRST_OPEN_OFFSET);
            text("topic describe stuck")
                    .ended(0, "held back at offset 4", "transaction list --producer-id " + producer);
            assertThat(ids("transaction list --producer-id " + producer)).containsExactly("stuck");
            assertThat(ids("transaction list")).containsExactly("stuck");
            source.run("transaction describe stuck").ended(0, "\"state\":\"open\"", "\"blocksFrom\":4");
            text("transaction describe stuck").ended(0, "BLOCKS CONSUMERS FROM", "number " + number);

            source.run("transaction abort stuck --number " + (number + 1)).ended(0, "\"aborted\":false");
            source.run("transaction abort stuck --number " + number).ended(0, "\"aborted\":true");

            await().atMost(CopiedCluster.PATIENCE)
                    .until(() -> ids("transaction list").isEmpty());
            assertThat(ids("transaction list --all")).contains("stuck");
            assertThat(consume(source, "stuck")).containsExactly("committed", "plain");
            assertThatThrownBy(open::commit).hasCauseInstanceOf(ThalwegException.class);
        }
        source.run("transaction describe absent").ended(3, "TRANSACTION_NOT_FOUND");
        source.run("transaction abort absent").ended(3, "TRANSACTION_NOT_FOUND");
    }

    @Test
    void shouldStopReadingAtAnOpenTransactionAndSaySo() {
        try (OpenTransaction open = prepare("read")) {
            CommandRun stable = text("consume read --until-end").ended(0, "only up to offset 4");

            assertThat(stable.lines()).containsExactly("committed");
            assertThat(text("consume read --until-end --read-uncommitted")
                            .ended(0)
                            .lines())
                    .containsExactly("committed", "aborted", "open", "plain");
            assertThat(text("consume read --until-end --from 5").ended(0).lines())
                    .isEmpty();
            source.run("bench consume --topic read").ended(0, "\"records\":1,");
            source.run("dead-letter list read").ended(0);
            source.run("topic trim read --before latest").ended(0, "keeps its records from offset 4");
            source.run("topic trim read --before 5").ended(4, "an open transaction begins below offset 5");

            open.commit();
            await().atMost(CopiedCluster.PATIENCE)
                    .untilAsserted(
                            () -> assertThat(consume(source, "read")).containsExactly("committed", "open", "plain"));
        }
    }

    @Test
    void shouldEndWithoutAPartitionWhenTheGroupHasReadAllStableRecords() {
        try (OpenTransaction open = prepare("shared");
                var owner = source.client()
                        .consumer(Serdes.string(), Serdes.string())
                        .group("shared")
                        .build()) {
            source.commit("shared", "shared", 1);
            owner.subscribe(List.of("shared"));
            await().pollInSameThread()
                    .atMost(CopiedCluster.PATIENCE)
                    .until(() -> owner.poll(Duration.ofMillis(50)).isEmpty()
                            && !owner.assignment().isEmpty());

            assertThat(text("consume shared --group shared --until-end")
                            .ended(0)
                            .lines())
                    .isEmpty();
            open.commit();
        }
    }

    @Test
    void shouldBackUpCommittedRecordsAfterWaitingForAnOpenTransaction(@TempDir Path store) {
        try (OpenTransaction open = prepare("saved")) {
            waitsUntil(open::commit, source.command("backup create --topic saved --without-access", store));
        }
        try (OpenTransaction open = new OpenTransaction(source.client(), "saved", "saved", "aborted later")) {
            waitsUntil(open::close, source.command("backup create --topic saved --without-access", store));
        }

        CommandRun.of("backup", "verify", store.toString()).ended(0);
        target.run("backup restore --without-access", store).ended(0);

        assertThat(consume(target, "saved --read-uncommitted")).containsExactly("committed", "open", "plain");
        assertThat(target.records("saved", 0)).isEqualTo(source.records("saved", 0));
    }

    @Test
    void shouldMirrorCommittedRecordsAfterWaitingForAnOpenTransaction() {
        String[] mirror = CopiedCluster.arguments(
                "mirror --until-end --timeout 5m --topic mirrored --from", source.name(), "--to", target.name());
        try (OpenTransaction open = prepare("mirrored")) {
            waitsUntil(open::close, mirror);
        }
        try (OpenTransaction open = new OpenTransaction(source.client(), "mirrored", "mirrored", "resumed")) {
            open.commit();
        }
        CommandRun.of(mirror).ended(0);

        assertThat(consume(target, "mirrored --read-uncommitted")).containsExactly("committed", "plain", "resumed");
        assertThat(target.records("mirrored", 0)).isEqualTo(source.records("mirrored", 0));
        assertThat(source.client().copying().read(source.log("mirrored", 0), 0, -1))
                .as("a gap with a source offset would make the mirror compact its target")
                .allMatch(batch -> batch.sourceOffset() < 0);
        try (OpenTransaction foreign = new OpenTransaction(target.client(), "foreign", "mirrored", "foreign")) {
            CommandRun.of(mirror).ended(4, "TARGET_HAS_RECORDS");
            foreign.commit();
        }
    }

    /** Creates a topic with the records "committed", "aborted", "open" and "plain". Its name is the id. */
    private OpenTransaction prepare(String topic) {
        source.run("topic create " + topic + " --partitions 1").ended(0);
        new OpenTransaction(source.client(), topic, topic, "committed").commit();
        new OpenTransaction(source.client(), topic, topic, "aborted").close();
        var open = new OpenTransaction(source.client(), topic, topic, "open");
        CommandRun.withInput("plain\n", source.command("produce " + topic)).ended(0);
        return open;
    }

    /** The command says once per partition that it waits, and succeeds after the transaction has ended. */
    static void waitsUntil(Runnable end, String... command) {
        var err = new ByteArrayOutputStream();
        var terminal = Terminal.of(
                InputStream.nullInputStream(),
                OutputStream.nullOutputStream(),
                new PrintStream(err, true, UTF_8),
                false,
                false);
        CompletableFuture<Integer> exitCode = CompletableFuture.supplyAsync(
                () -> Main.run(terminal, Map.of(), command), task -> new Thread(task, "command").start());
        String note = "waiting for an open transaction";
        await().atMost(CopiedCluster.PATIENCE)
                .until(() -> exitCode.isDone() || err.toString(UTF_8).contains(note));

        end.run();

        assertThat(exitCode.join()).as(err.toString(UTF_8)).isZero();
        assertThat(err.toString(UTF_8)
                        .lines()
                        .filter(line -> line.contains(note))
                        .map(line -> line.split(" at offset")[0]))
                .isNotEmpty()
                .doesNotHaveDuplicates();
    }

    private CommandRun text(String words) {
        return text(source, words);
    }

    private static CommandRun text(CopiedCluster cluster, String words) {
        return CommandRun.of(CopiedCluster.arguments(words + " --timeout 1m --profile", cluster.name()));
    }

    private static List<String> consume(CopiedCluster cluster, String topicAndOptions) {
        return text(cluster, "consume --until-end " + topicAndOptions).ended(0).lines();
    }

    private List<String> ids(String words) {
        return source.run(words)
                .ended(0)
                .json()
                .valueStream()
                .map(listed -> listed.get("transactionalId").asString())
                .toList();
    }
}
