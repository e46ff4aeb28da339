package io.thalweg.broker.rpc.queue.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.runtime.group.GroupCoordinators;
import io.thalweg.broker.share.ShareDiagnosis;
import io.thalweg.broker.share.ShareError;
import io.thalweg.broker.share.ShareException;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicConfigParse;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.DescribeTopicResponse;
import io.thalweg.proto.v1.PartitionPositions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QueueConditionsTest {
    private static final long HOUR = 3_600_000;
    private static final TopicId ID = new TopicId(new UUID(1, 1));

    private static final Map<String, String> SCHEDULED = Map.of("schedule", "timestamp");

    private Supplier<CompletableFuture<List<ShareGroupDescription>>> coordinator = serving(Map.of());
    private CompletableFuture<ShareFigures> leader =
            CompletableFuture.completedFuture(new ShareFigures(90, 10, 0, 0, 0, 0, 0, 0, false));
    private boolean diskFull;
    private boolean leaderKnowsQueue;
    private final PartitionPositions.Builder log =
            PartitionPositions.newBuilder().setLogEnd(100).setSizeBytes(1 << 30);
    private Topic before = topic(Map.of());

    enum Result {
        PASSED,
        WARNED,
        REJECTED
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 30m, 10, REJECTED",
        "retention.ms, 2h, 10, PASSED",
        "retention.ms, 2h, 11, WARNED",
        "retention.ms, 30d, 11, PASSED",
        "retention.ms, 1m, 0, PASSED",
        "cleanup.policy, compact, 10, REJECTED",
        "cleanup.policy, compact, 0, PASSED",
        "message.timestamp.type, LogAppendTime, 0, WARNED",
        "max.message.bytes, 2MiB, 10, PASSED"
    })
    void shouldProtectTenJobsThatAreDueInAnHour(String setting, String value, long backlog, Result expected) {
        coordinator = serving(SCHEDULED);
        leader = CompletableFuture.completedFuture(new ShareFigures(
                0,
                backlog,
                0,
                Math.min(backlog, 10),
                0,
                0,
                0,
                0,
                false,
                new ShareDiagnosis(0, "", 0, 0, "", HOUR, HOUR)));

        assertThat(result(setting, value)).isEqualTo(expected);
    }

    @Test
    void shouldReportMissingWorkersButNotOnesThatAreBehind() {
        assertThat(problems(Map.of(), HOUR + 1_000)).isEmpty();
        assertThat(problems(Map.of(), 2 * HOUR)).singleElement().asString().contains("no worker");
    }

    @Test
    void shouldReportAMissingDeadLetterTopicBeforeAJobFails() {
        assertThat(problems(Map.of(ShareSettingCatalogue.DEAD_LETTER_TOPIC, "dead"), HOUR))
                .singleElement()
                .asString()
                .contains("dead does not exist");
    }

    @ParameterizedTest
    @CsvSource({"168, 0, WARNED", "168, 1, WARNED", "168, 3, REJECTED"})
    void shouldRejectOnlyOnEvidenceIfADelayIsUnknown(long reportedHours, long knownHours, Result expected) {
        coordinator = serving(SCHEDULED);
        leader = oneJob(0, new ShareDiagnosis(0, "", 0, 0, "", reportedHours * HOUR, knownHours * HOUR));

        assertThat(result("retention.ms", "2h")).isEqualTo(expected);
    }

    @Test
    void shouldCompareALowerRetentionWithTheAgeOfARetriedJob() {
        leader = oneJob(HOUR, new ShareDiagnosis(1, "", 0, 0, "", 0, 0));

        assertThat(result("retention.ms", "90m")).isEqualTo(Result.WARNED);
        assertThat(result("retention.ms", "1h")).isEqualTo(Result.REJECTED);
        assertThatThrownBy(check("retention.ms", "1h", false)::join).hasMessageContaining("retention.ms below 3660000");
    }

    @Test
    void shouldWarnOfASizeLimitIfAGapPrecedesTheBacklog() {
        log.setLogEnd(2_000_000_100);
        leader = CompletableFuture.completedFuture(new ShareFigures(2_000_000_000, 100, 0, 0, 0, 0, 0, 0, false));

        assertThat(result("retention.bytes", "100MiB")).isEqualTo(Result.WARNED);
        assertThat(result("retention.bytes", "2GiB")).isEqualTo(Result.PASSED);
    }

    @Test
    void shouldCompareALowerSizeLimitWithTheBacklog() {
        assertThat(result("retention.bytes", "300MiB")).isEqualTo(Result.PASSED);
        assertThat(result("retention.bytes", "150MiB")).isEqualTo(Result.WARNED);
        assertThatThrownBy(check("retention.bytes", "100MiB", false)::join)
                .hasMessageContaining("because a queue has unfinished");
    }

    @ParameterizedTest
    @CsvSource({"0, WARNED", "1, REJECTED"})
    void shouldKeepADeadLetterTopicOnlyForFailingJobs(int attempts, Result expected) {
        before = deadLetterTopic(true);
        coordinator = serving(Map.of(ShareSettingCatalogue.DEAD_LETTER_TOPIC, "failed"));
        leader = oneJob(0, new ShareDiagnosis(attempts, "", 0, 0, "", 0, 0));

        assertThat(result(TopicConfig.DEAD_LETTERS, "false")).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "compact, true, failed, 0, REJECTED",
        "'compact,delete', true, failed, 99, REJECTED",
        "compact, true, other, 0, REJECTED",
        "compact, false, failed, 0, REJECTED",
        "compact, true, failed, 100, WARNED",
        "compact, false, other, 0, PASSED"
    })
    void shouldNotCompactDeadLetters(String policy, boolean accepts, String named, long logStart, Result expected) {
        before = deadLetterTopic(accepts);
        coordinator = serving(Map.of(ShareSettingCatalogue.DEAD_LETTER_TOPIC, named));
        log.setLogStart(logStart);

        assertThat(result("cleanup.policy", policy)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource({
        "failed, 30d, 8MiB, REJECTED",
        "orders.dead, 7d, 1MiB, REJECTED",
        "orders.DLT, 7d, 1MiB, REJECTED",
        "failed, 30d, 1MiB, PASSED",
        "failed, 7d, 8MiB, PASSED",
        "deadlines, 7d, 1MiB, PASSED"
    })
    void shouldNotCompactTheDeadLettersOfAListener(String name, String retention, String size, Result expected) {
        before = named(name, Map.of("retention.ms", retention, "max.message.bytes", size));

        assertThat(result("cleanup.policy", "compact")).isEqualTo(expected);
    }

    @Test
    void shouldNotTakeADeadLetterTopicWithASilentLeaderForEmpty() {
        before = deadLetterTopic(true);
        log.clear().getErrorBuilder().setMessage("no leader");

        assertThatThrownBy(check("cleanup.policy", "compact", false)::join).hasMessageContainingAll("Retry", "--force");
    }

    private Topic deadLetterTopic(boolean accepts) {
        return named("failed", Map.of(TopicConfig.DEAD_LETTERS, "" + accepts));
    }

    private Topic named(String name, Map<String, String> settings) {
        TopicConfig config = topic(settings).config();
        return new Topic(new TopicId(new UUID(1, 3)), name, false, config, 1, 1, before.partitions());
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 1s, coordinator, false, true",
        "retention.bytes, 1, coordinator, false, true",
        "cleanup.policy, compact, coordinator, true, false",
        "retention.ms, 1s, coordinator of a known queue, false, false",
        "retention.bytes, 1, coordinator of a known queue, false, false",
        "retention.bytes, 1, coordinator of a known queue, true, true",
        "retention.ms, 1s, leader, false, false",
        "retention.bytes, 1, leader, false, false",
        "retention.ms, 1s, leader, true, true",
        "cleanup.policy, compact, leader, true, false"
    })
    void shouldLowerARetentionUncheckedOnlyWithoutAKnownQueueOrOnAFullDisk(
            String setting, String value, String missing, boolean full, boolean accepted) {
        diskFull = full;
        leaderKnowsQueue = missing.endsWith("known queue");
        if (missing.equals("leader")) {
            leader = unavailable();
        } else {
            coordinator = QueueConditionsTest::unavailable;
        }

        if (!accepted) {
            assertThatThrownBy(check(setting, value, false)::join).hasMessageContainingAll("Retry", "--force");
        }
        assertThat(check(setting, value, !accepted).join())
                .singleElement()
                .asString()
                .contains("cannot be checked", "may remove");
    }

    @Test
    void shouldStillRejectALossDuringAFailover() {
        var calls = new AtomicInteger();
        coordinator = () ->
                calls.getAndIncrement() == 0 ? unavailable() : serving(Map.of()).get();

        assertThat(result("retention.ms", "1s")).isEqualTo(Result.REJECTED);
    }

    private static <T> CompletableFuture<T> unavailable() {
        return CompletableFuture.failedFuture(new ShareException(ShareError.NOT_COORDINATOR, "full"));
    }

    private static Supplier<CompletableFuture<List<ShareGroupDescription>>> serving(Map<String, String> settings) {
        return () -> CompletableFuture.completedFuture(List.of(queue(settings)));
    }

    private static CompletableFuture<ShareFigures> oneJob(long ageMillis, ShareDiagnosis diagnosis) {
        return CompletableFuture.completedFuture(new ShareFigures(0, 1, 0, 1, ageMillis, 0, 0, 0, false, diagnosis));
    }

    /** Also checks that a rejection names the override, and that the override works. */
    private Result result(String setting, String value) {
        try {
            return check(setting, value, false).join().isEmpty() ? Result.PASSED : Result.WARNED;
        } catch (CompletionException e) {
            assertThat(e).hasMessageContaining("--force");
            assertThat(check(setting, value, true).join()).first().asString().contains("by force");
            return Result.REJECTED;
        }
    }

    /** By default, the last tenth of 1 GiB is unfinished. The caller may not describe the queue. */
    private CompletableFuture<List<String>> check(String setting, String value, boolean force) {
        var metadata = new LaggingMetadata(2, 1);
        var replicas = List.of(List.of(new BrokerId(1), new BrokerId(2)));
        metadata.elsewhere(new Command.CreateTopic(ID, "mails", false, Map.of(), replicas));
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(1, 2)), GroupCoordinators.TOPIC, true, Map.of(), replicas));
        var sizes = DescribeTopicResponse.newBuilder().addPositions(log);
        return new TopicGuard(
                        new QueueCensus(
                                        metadata::image,
                                        shard -> coordinator.get(),
                                        key -> leader,
                                        Duration.ofMinutes(5))
                                .retrying(Runnable::run),
                        group -> false,
                        topic -> CompletableFuture.completedFuture(leaderKnowsQueue),
                        () -> CompletableFuture.completedFuture(diskFull))
                .check(
                        before,
                        topic(Map.of(setting, value)),
                        force,
                        () -> CompletableFuture.completedFuture(sizes.build()));
    }

    private static List<String> problems(Map<String, String> settings, long nowMillis) {
        var figures = new ShareFigures(0, 5, 0, 0, HOUR, 0, 0, 0, false, new ShareDiagnosis(0, "", HOUR, 0, "", 0, 0));
        var progress = new QueueCensus.TopicProgress(queue(settings), topic(Map.of()), Map.of(0, figures));
        return QueueConditions.problems(
                new LaggingMetadata(2, 1).image(), queue(settings), List.of(progress), nowMillis);
    }

    private static ShareGroupDescription queue(Map<String, String> settings) {
        return new ShareGroupDescription(
                new GroupId("mail"), 0, settings, List.of(), Map.of(new PartitionId(ID, 0), 0L));
    }

    private static Topic topic(Map<String, String> settings) {
        TopicConfig config = ((TopicConfigParse.Valid) TopicConfig.parse(settings)).config();
        return new Topic(ID, "mails", false, config, 1, 1, List.of(new PartitionUid(1)));
    }
}
