package io.thalweg.testkit;

import static io.thalweg.testkit.ContractDriver.TIMEOUT;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.group.GroupDescription;
import io.thalweg.client.api.admin.group.GroupMember;
import io.thalweg.client.api.admin.group.GroupState;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.serde.Serdes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;

/**
 * The behavior that all clients share, as listed in {@code docs/other-languages.md}. A scenario operates the client
 * through a {@link ContractDriver}, and uses the test's own client to prepare and inspect the cluster. The values of
 * the records are consecutive numbers.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(300)
abstract class ClientScenarios {
    /** Longer than any wait of a test, so that no scenario passes because a session has expired. */
    private static final Duration LONG_SESSION = Duration.ofMinutes(5);

    private static final Duration SHORT_SESSION = Duration.ofSeconds(6);
    private static final int KEYS = 24;

    private ThalwegCluster cluster;
    private ContractDriver driver;
    /** The name of the scenario's topic and group, and the prefix of its members' names. */
    private String name;

    abstract List<String> driverCommand();

    @BeforeAll
    void start() throws IOException {
        cluster = ThalwegCluster.start(3);
        driver = newDriver();
    }

    @BeforeEach
    void prepare(TestInfo test) {
        name = test.getTestMethod().orElseThrow().getName();
        cluster.startBrokers();
    }

    @AfterAll
    void stop() throws IOException {
        try {
            driver.close();
        } finally {
            cluster.close();
        }
    }

    @Test
    void shouldUsePartitionsInTurnForRecordsWithoutAKey() throws IOException {
        createTopic(6);

        for (int i = 0; i < 12; i++) {
            driver.command(sends(i, i + 1, value -> "-"));
            driver.awaitEvents("sent " + name, i + 1);
        }

        assertThat(sentPartitions().subList(0, 6)).doesNotHaveDuplicates();
        assertThat(sentPartitions().subList(6, 12)).doesNotHaveDuplicates();
    }

    @Test
    void shouldSpreadABurstOverAllPartitions() throws IOException {
        createTopic(6);

        driver.command(sends(0, 1200, value -> "-"));
        driver.awaitEvents("sent " + name, 1200);

        Map<Integer, Long> counts = sentPartitions().stream().collect(groupingBy(partition -> partition, counting()));
        assertThat(counts.values()).hasSize(6).allMatch(count -> count >= 100 && count <= 300);
    }

    @Test
    void shouldEncodeAndPlaceKeysAlike() throws IOException {
        createTopic(12);
        List<String> keys =
                List.of("text:customer-7", "text:Zürich", "int32:-42", "int64:9007199254740993", "hex:00ff80");

        driver.command(sends(0, keys.size(), keys::get));
        driver.awaitEvents("sent " + name, keys.size());

        assertThat(stored(12, keys.size()))
                .extracting(record -> HexFormat.of().formatHex(record.key()) + " in " + record.partition())
                .containsExactlyInAnyOrder(
                        "637573746f6d65722d37 in 7",
                        "5ac3bc72696368 in 1",
                        "ffffffd6 in 3",
                        "0020000000000001 in 8",
                        "00ff80 in 11");
    }

    @Test
    void shouldStoreEachRecordOnceAndInOrderWhenTheLeaderIsKilled() throws IOException {
        createTopic(1);
        ClusterBroker leader = cluster.leaderOf(name, 0);

        driver.command(sends(0, 1000, ClientScenarios::textKey));
        driver.awaitEvents("sent " + name, 1);
        driver.command(sends(1000, 2000, ClientScenarios::textKey));
        leader.kill();
        driver.command(sends(2000, 3000, ClientScenarios::textKey));

        assertThat(driver.awaitEvents("sent " + name, 3000))
                .containsExactlyInAnyOrderElementsOf(
                        numbers(0, 3000).stream().map(n -> n + " 0 " + n).toList());
        assertThat(stored(1, 3000)).extracting(ConsumerRecord::value).isEqualTo(numbers(0, 3000));
    }

    @Test
    void shouldGiveEachGroupAllRecordsInOrderByKey() throws IOException {
        createTopic(4);
        driver.command(sends(0, 480, ClientScenarios::textKey));

        for (String member : List.of("a", "b")) {
            driver.command("consume %1$s-%2$s %1$s-%2$s %1$s 10000 block:1".formatted(name, member));
        }

        for (String member : List.of("a", "b")) {
            assertOnceAndInOrderByKey(awaitHandled(driver, member, 480), 480);
            stopMember(member);
        }
    }

    @Test
    void shouldKeepConsumingWhenTheCoordinatorIsKilled() throws IOException {
        createTopic(6);
        fill(0, 240, KEYS);
        consume(driver, "a", LONG_SESSION, "none");
        awaitHandled(driver, "a", 240);

        cluster.broker(group().coordinator()).kill();
        fill(240, 480, KEYS);

        awaitCommitted(480);
        assertOnceAndInOrderByKey(handled(driver, "a"), 480);
        stopMember("a");
    }

    @Test
    void shouldHandOverPartitionsWithoutGapOrRepetition() throws IOException {
        createTopic(4);
        consume(driver, "a", LONG_SESSION, "block:2");
        fill(0, 960, KEYS);
        awaitHandled(driver, "a", 1);

        consume(driver, "b", LONG_SESSION, "block:2");
        awaitMembersOwning(2, 2);
        fill(960, 1440, KEYS);
        awaitHandled(driver, "b", 1);
        stopMember("a");
        fill(1440, 1680, KEYS);

        awaitCommitted(1680);
        // Both members run in one driver, so its output has the order in which they handled the records.
        List<String> handled = driver.events("handled").stream()
                .filter(event -> event.startsWith(name + "-"))
                .map(event -> event.split(" ")[1])
                .toList();
        assertOnceAndInOrderByKey(handled, 1680);
        stopMember("b");
    }

    @Test
    void shouldKeepPartitionsAndCommitEarlierRecordsWhileAHandlerIsSlow() throws IOException {
        createTopic(1);
        fill(0, 20, 1);
        consume(driver, "a", SHORT_SESSION, "hold:10");
        driver.awaitEvents("holding " + member("a"), 1);
        List<GroupMember> before = awaitMembersOwning(1);

        awaitCommitted(10);
        await().during(SHORT_SESSION.plusSeconds(1))
                .atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(group().members()).isEqualTo(before));
        driver.command("release " + member("a"));

        awaitCommitted(20);
        assertThat(handled(driver, "a")).isEqualTo(numbers(0, 20));
        stopMember("a");
    }

    @Test
    void shouldHandleABacklogOnceAlthoughItOutlastsTheSession() throws IOException {
        createTopic(1);
        int count = (int) SHORT_SESSION.plusSeconds(1).toMillis() / 3;
        fill(0, count, 1);

        consume(driver, "a", SHORT_SESSION, "block:3");

        awaitCommitted(count);
        assertThat(handled(driver, "a")).isEqualTo(numbers(0, count));
        stopMember("a");
    }

    @Test
    void shouldPassOnThePartitionOfAHungMemberThatIsRemoved() throws IOException {
        createTopic(1);
        fill(0, 20, 1);
        consume(driver, "a", LONG_SESSION, "hold:10");
        awaitCommitted(10);
        String hung = awaitMembersOwning(1).get(0).memberId();
        consume(driver, "b", LONG_SESSION, "none");
        await().atMost(TIMEOUT).until(() -> group().members().size() == 2);

        cluster.client().admin().removeGroupMember(name, hung).join();

        awaitCommitted(20);
        assertThat(handled(driver, "b")).isEqualTo(numbers(10, 20));
        driver.command("release " + member("a"));
        await().atMost(TIMEOUT).until(() -> group().members().size() == 2);
        stopMember("a");
        stopMember("b");
        assertThat(committed()).isEqualTo(20);
    }

    @Test
    void shouldLeaveTheRecordOfAFailedHandlerToTheNextMember() throws IOException {
        createTopic(1);
        fill(0, 20, 1);

        consume(driver, "a", LONG_SESSION, "throw:10");
        driver.awaitEvents("crashed " + member("a"), 1);
        consume(driver, "b", LONG_SESSION, "none");

        awaitCommitted(20);
        assertThat(handled(driver, "a")).isEqualTo(numbers(0, 10));
        assertThat(handled(driver, "b")).isEqualTo(numbers(10, 20));
        stopMember("b");
    }

    @Test
    void shouldResumeAtTheUnfinishedRecordOfAKilledProcess() throws IOException {
        createTopic(1);
        fill(0, 20, 1);
        try (ContractDriver killed = newDriver()) {
            consume(killed, "a", Duration.ofSeconds(3), "hold:10");
            awaitCommitted(10);
        }

        consume(driver, "b", LONG_SESSION, "none");

        awaitCommitted(20);
        assertThat(handled(driver, "b")).isEqualTo(numbers(10, 20));
        stopMember("b");
    }

    @Test
    void shouldFinishHandlersAndSendsAndLeaveOnSigterm() throws IOException, InterruptedException {
        createTopic(1);
        fill(0, 11, 1);
        try (ContractDriver terminated = newDriver()) {
            consume(terminated, "a", LONG_SESSION, "hold:10");
            terminated.awaitEvents("holding " + member("a"), 1);
            terminated.command(sends(11, 500, value -> "text:0") + "\necho queued");
            terminated.awaitEvents("echo queued", 1);

            terminated.terminate();
            terminated.awaitEvents("closing", 1);
            terminated.command("release " + member("a"));
            terminated.awaitExit();

            List<String> handled = handled(terminated, "a");
            assertThat(handled).contains("10").isEqualTo(numbers(0, handled.size()));
            assertThat(committed()).isEqualTo(handled.size());
        }
        assertThat(group().members()).isEmpty();
        assertThat(stored(1, 500)).extracting(ConsumerRecord::value).isEqualTo(numbers(0, 500));
    }

    private ContractDriver newDriver() throws IOException {
        return new ContractDriver(driverCommand(), cluster.bootstrap());
    }

    private void createTopic(int partitions) {
        cluster.client()
                .admin()
                .createTopic(NewTopic.named(name).partitions(partitions))
                .join();
    }

    private String sends(int from, int to, IntFunction<String> key) {
        return IntStream.range(from, to)
                .mapToObj(value -> "send " + name + " " + key.apply(value) + " " + value)
                .collect(joining("\n"));
    }

    private static String textKey(int value) {
        return "text:" + value % KEYS;
    }

    private List<Integer> sentPartitions() throws IOException {
        return driver.events("sent " + name).stream()
                .map(event -> Integer.valueOf(event.split(" ")[1]))
                .toList();
    }

    /** Writes records with the test's own client. */
    private void fill(int from, int to, int keys) {
        try (var producer =
                cluster.client().producer(Serdes.string(), Serdes.string()).build()) {
            IntStream.range(from, to)
                    .mapToObj(value -> producer.send(name, String.valueOf(value % keys), String.valueOf(value)))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private List<ConsumerRecord<byte[], String>> stored(int partitions, int count) {
        List<ConsumerRecord<byte[], String>> records = new ArrayList<>();
        try (var consumer =
                cluster.client().consumer(Serdes.bytes(), Serdes.string()).build()) {
            consumer.assign(IntStream.range(0, partitions)
                    .mapToObj(partition -> new TopicPartition(name, partition))
                    .toList());
            await().atMost(TIMEOUT).pollInSameThread().untilAsserted(() -> {
                consumer.poll(Duration.ofMillis(100)).forEach(records::add);
                assertThat(records.size()).isGreaterThanOrEqualTo(count);
            });
        }
        return records;
    }

    private String member(String suffix) {
        return name + "-" + suffix;
    }

    private void consume(ContractDriver process, String suffix, Duration session, String behavior) throws IOException {
        process.command("consume %s %s %s %d %s".formatted(member(suffix), name, name, session.toMillis(), behavior));
    }

    private void stopMember(String suffix) throws IOException {
        driver.command("stop " + member(suffix));
        driver.awaitEvents("stopped " + member(suffix), 1);
    }

    private List<String> handled(ContractDriver process, String suffix) throws IOException {
        return process.events("handled " + member(suffix));
    }

    private List<String> awaitHandled(ContractDriver process, String suffix, int count) throws IOException {
        return process.awaitEvents("handled " + member(suffix), count);
    }

    private GroupDescription group() {
        return cluster.client().admin().describeGroup(name).join();
    }

    private long committed() {
        return group().committed().values().stream()
                .mapToLong(CommittedOffset::offset)
                .sum();
    }

    /** The group does not exist until its first member has joined. */
    private void awaitCommitted(long records) {
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(committed())
                        .as("the committed records; the shared driver printed: %s", driver)
                        .isEqualTo(records));
    }

    private List<GroupMember> awaitMembersOwning(Integer... partitions) {
        return await().atMost(TIMEOUT)
                .until(
                        this::group,
                        group -> group.state() == GroupState.STABLE
                                && group.members().stream()
                                        .map(member -> member.owned().size())
                                        .toList()
                                        .equals(List.of(partitions)))
                .members();
    }

    private static void assertOnceAndInOrderByKey(List<String> values, int count) {
        assertThat(byKey(values.stream())).isEqualTo(byKey(numbers(0, count).stream()));
    }

    private static Map<Integer, List<String>> byKey(Stream<String> values) {
        return values.collect(groupingBy(value -> Integer.parseInt(value) % KEYS));
    }

    private static List<String> numbers(int from, int to) {
        return IntStream.range(from, to).mapToObj(String::valueOf).toList();
    }
}
