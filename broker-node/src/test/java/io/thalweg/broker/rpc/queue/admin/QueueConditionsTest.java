package io.thalweg.broker.rpc.queue.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.rpc.admin.LaggingMetadata;
import io.thalweg.broker.share.ShareDiagnosis;
import io.thalweg.broker.share.ShareFigures;
import io.thalweg.broker.share.ShareGroupDescription;
import io.thalweg.broker.share.ShareSettingCatalogue;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicConfigParse;
import io.thalweg.metadata.model.TopicId;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class QueueConditionsTest {
    private static final long HOUR = 3_600_000;
    private static final TopicId ID = new TopicId(new UUID(1, 1));

    @ParameterizedTest
    @CsvSource({
        "retention.ms, 30m, 10, true",
        "retention.ms, 2h, 10, false",
        "retention.ms, 2h, 11, true",
        "retention.ms, 30d, 11, false",
        "retention.ms, 1m, 0, false",
        "retention.bytes, 1GiB, 10, true",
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
