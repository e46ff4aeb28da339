package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The commands that read and append by key, and the topic setting {@code key.index} in the other commands. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
final class KeyCommandsIT {
    private static final String INDEXED = " --config key.index=true";

    private final CopiedCluster cluster;
    private final Shell shell;

    KeyCommandsIT(@TempDir Path home) {
        cluster = CopiedCluster.open(home.resolve("cluster"), Map.of());
        shell = new Shell(home);
        shell.export("THALWEG_BOOTSTRAP", cluster.bootstrap());
    }

    @AfterAll
    void stopTheBroker() {
        cluster.close();
    }

    private CommandRun produce(String lines, String arguments) {
        return shell.piped(lines, "produce --key-separator = --null-marker NULL " + arguments);
    }

    @Test
    void shouldPrintTheLatestRecordOrTheHistoryOfAKey() {
        shell.ok("topic create accounts --partitions 3" + INDEXED);
        produce("a=1\nb=2\na=3\ngone=4\ngone=NULL\n", "accounts").ended(0);
        produce("42=long\n", "accounts --key-format long").ended(0);

        assertThat(shell.ok("get accounts a").lines()).containsExactly("3");
        assertThat(shell.ok("get accounts a --history --format %k:%v%n").lines())
                .containsExactly("a:1", "a:3");
        assertThat(shell.ok("get accounts 42 --key-format long").lines()).containsExactly("42\tlong");
        assertThat(shell.ok("get accounts gone --history -o json").lines())
                .map(line -> line.replaceFirst("\"version\": ?\"[^\"]+\", ?", ""))
                .hasSize(2)
                .isEqualTo(shell.ok("consume accounts --key gone --until-end --read-uncommitted -o json")
                        .lines());
        shell.run("get accounts gone").ended(3, "KEY_NOT_FOUND", "--history");
        shell.run("get accounts never --history").ended(3, "has no records");
        shell.run("get accounts x --key-format long").ended(2);
        shell.run("get missing a").ended(3, "TOPIC_NOT_FOUND");
    }

    @Test
    void shouldFindAKeyWithASchemaButNotGuessWhichToErase() {
        shell.ok("topic create members --partitions 3" + INDEXED);
        shell.piped("\"string\"", "schema register members-key - --type avro").ended(0);
        produce("\"ann\"=1\n\"bob\"=2\n", "members --key-format schema").ended(0);
        produce("eve=3\n", "members --key-format text").ended(0);

        assertThat(shell.ok("get members ann eve bob --format %v%n").lines()).containsExactly("1", "3", "2");
        assertThat(shell.ok("get members eve ann --format %v%n").lines()).containsExactly("3", "1");
        shell.run("get members ann --key-format text").ended(3, "KEY_NOT_FOUND");

        shell.run("erase members ann --yes").ended(2, "have a schema", "--key-format");
        shell.ok("get members ann");
        shell.ok("erase members \"ann\" --key-format schema --yes");

        shell.run("get members \"ann\" --key-format schema").ended(3, "KEY_NOT_FOUND");
        shell.ok("get members \"bob\" --key-format schema");
    }

    @Test
    void shouldAppendOnlyIfTheKeyHasTheExpectedVersion() {
        shell.ok("topic create events --partitions 3" + INDEXED);

        JsonNode first =
                produce("a=1\na=2\n", "events --if-absent -o json").ended(0).json();
        String version = first.get("version").stringValue();
        assertThat(shell.ok("get events a -o json").json().get("version").stringValue())
                .isEqualTo(version);
        assertThat(shell.ok("get events a --show-version").lines()).containsExactly(version + "\t2");
        produce("a=lost\n", "events --if-absent").ended(4, "KEY_CONFLICT", "--if-last");
        produce("a=lost\n", "events --if-last " + version.replace("1@", "0@")).ended(4, "KEY_CONFLICT");
        produce("a=lost\n", "events --if-last 1@" + new UUID(1, 2)).ended(4, "KEY_CONFLICT", "another topic");
        produce("a=lost\n", "events --if-last 1").ended(2, "--show-version");
        produce("a=NULL\n", "events --if-last " + version).ended(0, "version is " + version.replace("1@", "2@"));
        produce("a=3\n", "events --if-absent").ended(0);

        assertThat(shell.ok("get events a --history").lines()).hasSize(4).doesNotContain("lost");
    }

    @Test
    void shouldPrintSeveralKeysAndPartsOfAHistory() {
        shell.ok("topic create parts --partitions 1" + INDEXED);
        produce("a=1\na=2\nb=3\na=4\n", "parts").ended(0);
        String first = shell.ok("get parts a --history --show-version")
                .lines()
                .getFirst()
                .split("\t", -1)[0];

        assertThat(shell.ok("get parts b a").lines()).containsExactly("3", "4");
        assertThat(shell.run("get parts never a").ended(3, "never").lines()).containsExactly("4");
        assertThat(shell.ok("get parts a --last 2").lines()).containsExactly("2", "4");
        assertThat(shell.ok("get parts a --after " + first).lines()).containsExactly("2", "4");

        shell.ok("topic trim parts --before 1 --yes");
        assertThat(shell.run("get parts a --history").err()).contains("may be incomplete", "--allow-truncated");
        assertThat(shell.ok("get parts a --history --allow-truncated").lines()).containsExactly("2", "4");
    }

    @Test
    void shouldSendNothingIfAConditionalAppendIsMalformed() {
        shell.ok("topic create strict --partitions 3" + INDEXED);

        produce("a=1\nb=2\n", "strict --if-absent").ended(1, "line 2", "another key");
        produce("", "strict --if-absent").ended(1, "no record");
        produce("a=1\n", "strict --if-absent --if-last 1").ended(2, "mutually exclusive");
        produce("a=1\n", "strict --if-last -1").ended(2, "whole version");
        produce("a=1\n", "strict --if-absent --partition 0").ended(2, "omit --partition");
        shell.piped("1\n", "produce strict --if-absent").ended(2, "--key-separator");

        assertThat(shell.ok("consume strict --until-end").out()).isEmpty();
    }

    @Test
    void shouldConsumeAKeyWithTheIndexAsWithout() {
        shell.ok("topic create orders --partitions 2");
        produce("key=1\nother=2\nkey=NULL\n", "orders").ended(0);
        new OpenTransaction(cluster.client(), "aborted", "orders", "never").close();
        shell.piped("key=3\n", "produce orders --key-separator = --header h=v").ended(0);
        List<String> commands = Stream.of("-o json", "--max 2", "--partition 0", "--partition 1", "--from 2")
                .map(options -> "consume orders --key key --until-end " + options)
                .toList();
        List<CommandRun> scanned = commands.stream().map(shell::ok).toList();
        shell.run("get orders key").ended(4, "KEY_INDEX_UNUSABLE", "key.index=true", "needs no index");

        shell.ok("topic alter orders" + INDEXED);

        assertThat(scanned.get(0).lines()).hasSize(3);
        assertThat(commands.stream().map(shell::ok)).isEqualTo(scanned);
    }

    @Test
    void shouldFollowAKeyAfterItsHistory() {
        shell.ok("topic create live --partitions 2" + INDEXED);
        produce("key=old\n", "live").ended(0);
        try (var open = new OpenTransaction(cluster.client(), "open", "live", "committed")) {
            var following = CompletableFuture.supplyAsync(
                    () -> shell.ok("consume live --key key --max 3"), task -> new Thread(task).start());
            open.commit();
            await().pollDelay(Duration.ZERO).atMost(CopiedCluster.PATIENCE).until(() -> {
                produce("other=no\nkey=new\n", "live").ended(0);
                return following.isDone();
            });

            assertThat(following.join().lines()).containsExactly("old", "committed", "new");
        }
    }

    @Test
    void shouldScanIfTheIndexWouldMissRecords() {
        shell.ok("topic create scattered --partitions 2");
        produce("a=0\n", "scattered --partition 0").ended(0);
        produce("a=1\n", "scattered --partition 1").ended(0);
        shell.ok("topic alter scattered" + INDEXED);

        shell.run("get scattered a").ended(4, "KEY_INDEX_UNUSABLE", "murmur2");
        assertThat(shell.ok("consume scattered --key a --until-end", "reading every record")
                        .lines())
                .containsExactlyInAnyOrder("0", "1");
    }

    @Test
    void shouldApplyAndExportTheSetting() {
        String file = "topics:\n- {name: declared, partitions: 2, config: {key.index: true}}\n";
        shell.piped(file, "apply -f - --yes").ended(0);
        produce("a=1\n", "declared --if-absent").ended(0);

        shell.piped(shell.ok("export", "key.index").out(), "apply -f -").ended(0, "no changes");
        shell.piped(file.replace("2", "3"), "apply -f - --yes").ended(2, "key.index=true");
        shell.piped(file.replace("true", "false"), "apply -f - --yes").ended(0);
        shell.run("get declared a").ended(4, "KEY_INDEX_UNUSABLE");
        shell.piped(file, "apply -f - --yes").ended(0);
        assertThat(shell.ok("get declared a").lines()).containsExactly("1");
    }

    @Test
    void shouldAskOnATerminalBeforeACompactedTopicGrows() {
        shell.ok("topic create table --partitions 1 --config cleanup.policy=compact --config key.order=none");
        produce("a=1\n", "table").ended(0);
        shell.ok("topic create log --partitions 1");

        onTerminal("no", "table --partitions 2").ended(4, "is compacted", "NOT_CONFIRMED");
        assertThat(shell.ok("topic describe table -o json").json().get("partitions"))
                .hasSize(1);
        onTerminal("yes", "table --partitions 2").ended(0, "Type yes");
        onTerminal("no", "table --partitions 2").ended(0);
        onTerminal("no", "table --partitions 3 --dry-run").ended(0);
        onTerminal("no", "table --partitions 3 --yes").ended(0);
        onTerminal("no", "log --partitions 2").ended(0);
        onTerminal("no", "log --partitions 3 --config cleanup.policy=compact").ended(4, "NOT_CONFIRMED");
        shell.ok("topic alter table --partitions 4", "stays in its old partition");
    }

    private CommandRun onTerminal(String answer, String arguments) {
        return CommandRun.onTerminal(
                answer, CopiedCluster.arguments("topic alter " + arguments, "-b", cluster.bootstrap()));
    }
}
