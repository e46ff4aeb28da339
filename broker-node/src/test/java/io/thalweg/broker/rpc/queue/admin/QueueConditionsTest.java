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
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QueueConditionsTest {
    private static final long HOUR = 3_600_000;
    private static final TopicId ID = new TopicId(new UUID(1, 1));

    private boolean diskFull;

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 30m, 10, true",
        "retention.ms, 2h, 10, false",
        "retention.ms, 2h, 11, true",
        "retention.ms, 30d, 11, false",
        "retention.ms, 1m, 0, false",
        "cleanup.policy, compact, 10, true",
        "cleanup.policy, compact, 0, false",
        "message.timestamp.type, LogAppendTime, 0, true",
        "max.message.bytes, 2MiB, 10, false"
    })
    void shouldProtectTenJobsThatAreDueInAnHour(String setting, String value, long backlog, boolean rejected) {
        var figures = new ShareFigures(
                0, backlog, 0, Math.min(backlog, 10), 0, 0, 0, 0, false, new ShareDiagnosis(0, "", 0, 0, "", HOUR));
        Topic before = topic(Map.of());
        Topic after = topic(Map.of(setting, value));

        assertThat(QueueConditions.concernsQueues(before, after)
                        && QueueConditions.conflict(queue(Map.of("schedule", "timestamp")), before, after, figures)
                                .isPresent())
                .isEqualTo(rejected);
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

    @Test
    void shouldNotShortenTheRetentionUnderJobsWhoseDelayIsUnknown() {
        var figures = new ShareFigures(0, 1, 0, 1, 0, 0, 0, 0, false);

        assertThat(QueueConditions.conflict(
                        queue(Map.of("schedule", "timestamp")),
                        topic(Map.of()),
                        topic(Map.of("retention.ms", "1h")),
                        figures))
                .isPresent();
    }

    @Test
    void shouldCompareALowerSizeLimitWithTheBacklog() {
        var queues = CompletableFuture.completedFuture(List.of(queue(Map.of())));

        assertThat(check(queues, "retention.bytes", "300MiB")).isCompletedWithValue(List.of());
        assertThatThrownBy(check(queues, "retention.bytes", "100MiB")::join)
                .hasMessageContaining("because a queue has unfinished");
    }

    @Test
    void shouldAllowOnlyALowerRetentionOnAFullDiskWhileACoordinatorIsUnavailable() {
        CompletableFuture<List<ShareGroupDescription>> queues =
                CompletableFuture.failedFuture(new ShareException(ShareError.NOT_COORDINATOR, "full"));

        assertThatThrownBy(check(queues, "retention.ms", "1m")::join).hasMessageContaining("cannot be checked");

        diskFull = true;
        assertThat(check(queues, "retention.ms", "1m").join())
                .singleElement()
                .asString()
                .contains("may remove");
        assertThatThrownBy(check(queues, "cleanup.policy", "compact")::join).hasMessageContaining("cannot be checked");
    }

    /** The last tenth of 1 GiB is unfinished, and the caller may not describe the queue. */
    private CompletableFuture<List<String>> check(
            CompletableFuture<List<ShareGroupDescription>> queues, String setting, String value) {
        var metadata = new LaggingMetadata(2, 1);
        var replicas = List.of(List.of(new BrokerId(1), new BrokerId(2)));
        metadata.elsewhere(new Command.CreateTopic(ID, "mails", false, Map.of(), replicas));
        metadata.elsewhere(new Command.CreateTopic(
                new TopicId(new UUID(1, 2)), GroupCoordinators.TOPIC, true, Map.of(), replicas));
        var figures = CompletableFuture.completedFuture(new ShareFigures(90, 10, 0, 0, 0, 0, 0, 0, false));
        var sizes = DescribeTopicResponse.newBuilder();
        sizes.addPositionsBuilder().setLogEnd(100).setSizeBytes(1 << 30);
        return new TopicGuard(
                        new QueueCensus(metadata::image, shard -> queues, key -> figures, Duration.ofMinutes(5)),
                        group -> false,
                        () -> CompletableFuture.completedFuture(diskFull))
                .check(
                        topic(Map.of()),
                        topic(Map.of(setting, value)),
                        () -> CompletableFuture.completedFuture(sizes.build()));
    }

    private static List<String> problems(Map<String, String> settings, long nowMillis) {
        var figures = new ShareFigures(0, 5, 0, 0, HOUR, 0, 0, 0, false, new ShareDiagnosis(0, "", HOUR, 0, "", 0));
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
