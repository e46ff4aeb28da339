package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.group.OffsetPlan;
import io.thalweg.client.api.admin.queue.QueueAdmin;
import io.thalweg.client.api.admin.queue.QueueDescription;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.client.internal.rpc.WireCalls;
import io.thalweg.proto.v1.AckOutcome;
import io.thalweg.proto.v1.AcknowledgeRequest;
import io.thalweg.proto.v1.AcknowledgeResponse;
import io.thalweg.proto.v1.ReceiveRequest;
import io.thalweg.proto.v1.ReceiveResponse;
import io.thalweg.proto.v1.ReceivedRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Commands on queues. Each test has a queue and a topic of one name, with the records a, b, c and d. */
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class QueueCommandsIT {
    private final CopiedCluster source;
    private final CopiedCluster target;

    QueueCommandsIT(@TempDir Path directory) {
        source = new CopiedCluster(directory.resolve("source"));
        target = new CopiedCluster(directory.resolve("target"));
    }

    @AfterAll
    void stop() {
        source.close();
        target.close();
    }

    @Test
    void shouldShowTheProgressAndRedeliverADeadLetter() {
        fill("mail");
        text("queue alter mail --dead-letter-topic mail.dead --config retry.backoff.ms=1h")
                .ended(0, "created the dead-letter topic mail.dead", "3600000");
        text("topic describe mail.dead").ended(0, "retention.ms=", "max.message.bytes=");
        List<ReceivedRecord> held = receive(source, "mail", "mail", 3);
        acknowledge(source, "mail", held.get(0), AckOutcome.REJECT);
        acknowledge(source, "mail", held.get(1), AckOutcome.RELEASE);

        await().atMost(CopiedCluster.PATIENCE)
                .untilAsserted(() -> source.run("queue describe mail")
                        .ended(
                                0,
                                "\"startOffset\":1",
                                "\"backlog\":3,\"inFlight\":1,\"scheduled\":1",
                                "\"deadLetters\":1"));
        assertThat(text("queue list").ended(0).lines()).anyMatch(line -> line.matches("mail +mail +3 +1 +1 .* 1"));
        text("dead-letter list mail.dead").ended(0, "mail-0@0", "rejected: no such mailbox");
        source.run("dead-letter redeliver mail.dead --yes").ended(0);
        assertThat(values(receive(source, "mail", "mail", 2))).containsExactly("d", "a");
    }

    @Test
    void shouldResetAndDeleteOnlyByForceWhileRecordsAreLocked() {
        fill("busy");
        receive(source, "busy", "busy", 1);

        source.run("queue alter busy --dead-letter-topic busy").ended(4, "needs another topic");
        source.run("queue reset busy --to 2").ended(0, "\"applied\":false", "\"from\":0,\"to\":2");
        source.run("queue reset busy --to 2 --yes").ended(4, "GROUP_NOT_EMPTY", "--force");
        source.run("queue reset busy --to 2 --yes --force").ended(0);
        assertThat(values(receive(source, "busy", "busy", 2))).containsExactly("c", "d");

        source.run("topic trim busy --before 2").ended(0, "\"warnings\":[]");
        source.run("topic trim busy --before 3").ended(0, "Queue busy has not finished");
        source.run("queue delete busy").ended(4, "GROUP_NOT_EMPTY");
        source.run("queue delete busy --force").ended(0);
        source.run("queue describe busy").ended(3, "GROUP_NOT_FOUND");
        source.run("queue delete busy").ended(3, "GROUP_NOT_FOUND");
    }

    @Test
    void shouldDeleteUnusedGroupsAndQueuesByPrefix() {
        fill("jobs");
        source.commit("job-1", "jobs", 1);
        source.commit("jobless", "jobs", 1);
        source.run("queue alter job-2 --config order=key").ended(0);
        receive(source, "job-3", "jobs", 1);

        source.run("group delete job- --yes").ended(2, "requires --prefix");
        source.run("group delete job- --prefix").ended(0, "\"applied\":false,\"groups\":[\"job-1\"]");
        text("group delete job- --prefix --yes").ended(0, "1 deleted, 0 in use");
        source.run("queue delete job- --prefix --yes").ended(0, "\"inUse\":[\"job-3\"]");

        source.run("group describe job-1").ended(3);
        source.run("queue describe job-2").ended(3);
        source.run("group delete jobless").ended(0);
        text("queue delete job- --prefix --force --yes").ended(0, "1 deleted");
    }

    @Test
    void shouldExplainMistakes() {
        fill("wrong");
        source.run("topic create table --config cleanup.policy=compact").ended(0);
        source.commit("readers", "wrong", 1);
        String setTopic = "queue alter wrong --config " + QueueAdmin.DEAD_LETTER_TOPIC + "=";

        source.run("queue alter wrong --config order=partition").ended(4, "none or key");
        source.run("queue alter wrong --reset ordering").ended(4, "Unknown share group setting");
        source.run("queue alter wrong --config order=key --reset order").ended(4, "both changed and reset");
        source.run("queue alter wrong --dead-letter-topic absent --config order=partition")
                .ended(4, "none or key");
        source.run(setTopic + "absent").ended(4, "does not exist");
        source.run(setTopic + "wrong").ended(4, "does not accept dead letters");
        source.run("queue alter wrong --dead-letter-topic table").ended(4, "is compacted");
        source.run("queue describe wrong").ended(3);

        source.run("queue alter wrong --config share.delivery.count.limit=2").ended(0);
        text("queue describe wrong").ended(0, "thalweg queue reset wrong --topic TOPIC");
        source.run("queue alter wrong --reset share.delivery.count.limit")
                .ended(0, "\"share.delivery.count.limit\":\"0\"");
        source.run("queue reset wrong --to earliest").ended(3, "--topic");
        source.run("queue reset wrong --to earliest --topic absent").ended(3, "TOPIC_NOT_FOUND");
        source.run("group describe wrong").ended(4, "thalweg queue describe wrong");
        source.run("group remove-member wrong m").ended(4, "is a queue");
        source.run("group delete wrong").ended(4, "thalweg queue delete wrong");
        source.run("queue describe readers").ended(4, "WRONG_GROUP_TYPE", "thalweg group");
    }

    @Test
    void shouldRequirePermissionsAndHideWhatAUserMayNotDescribe(@TempDir Path directory) {
        fill("guarded");
        source.run("queue alter guarded --dead-letter-topic guarded.dead").ended(0);
        source.run("queue reset guarded --topic guarded --to earliest --yes").ended(0);
        Path token = directory.resolve("token");
        source.run("user create ann").ended(0);
        source.run("token create ann --file", token).ended(0);
        String setTopic = "alter guarded --config " + QueueAdmin.DEAD_LETTER_TOPIC + "=guarded.dead";

        assertThat(asAnn(token, "list").ended(0).json()).isEmpty();
        asAnn(token, "describe guarded").ended(4, "FORBIDDEN");
        allow("--group guarded --operation describe");
        assertThat(asAnn(token, "describe guarded").ended(0).json().get("partitions"))
                .isEmpty();
        asAnn(token, "list").ended(0, "\"topics\":[]", "\"backlog\":0");
        allow("--topic guarded --operation describe");
        asAnn(token, "list").ended(0, "\"backlog\":4");

        asAnn(token, "reset guarded --to latest --yes").ended(4, "may not read group:guarded");
        allow("--group guarded --operation read");
        asAnn(token, "reset guarded --to latest --yes").ended(4, "may not read topic:guarded");
        asAnn(token, setTopic).ended(4, "may not alter-configs group:guarded");
        allow("--group guarded --operation alter-configs");
        asAnn(token, setTopic).ended(4, "may not write topic:guarded.dead");
        allow("--topic guarded.dead --operation write");
        asAnn(token, setTopic).ended(0);
        asAnn(token, "delete guarded").ended(4, "may not delete group:guarded");
    }

    @Test
    void shouldListMoreQueuesThanAPageHolds() {
        QueueAdmin queues = target.client().admin().queues();
        List<String> names =
                IntStream.range(1_000, 1_250).mapToObj(n -> "many" + n).toList();
        queues.create(names.get(0), Map.of()).join();
        names.stream().map(name -> queues.create(name, Map.of())).toList().forEach(CompletableFuture::join);

        assertThat(queues.listNames().join())
                .filteredOn(name -> name.startsWith("many"))
                .isEqualTo(names);
    }

    @Test
    void shouldRestoreSettingsAndLoseNoUnfinishedRecord(@TempDir Path store) {
        fill("saved");
        source.run("queue alter saved --dead-letter-topic saved.dead --config schedule=timestamp")
                .ended(0);
        List<ReceivedRecord> held = receive(source, "saved", "saved", 3);
        acknowledge(source, "saved", held.get(0), AckOutcome.ACCEPT);
        acknowledge(source, "saved", held.get(2), AckOutcome.ACCEPT);
        source.run("backup create --topic saved --topic saved.dead --without-access", store)
                .ended(0, "\"groups\":1");

        target.run("backup restore --prefix old-", store).ended(0, "\"groups\":1");

        assertThat(stored(target, "saved").settings())
                .containsEntry("schedule", "timestamp")
                .containsEntry(QueueAdmin.DEAD_LETTER_TOPIC, "old-saved.dead");
        assertThat(values(receive(target, "saved", "old-saved", 2))).containsExactly("b", "d");

        JsonNode before = source.run("queue describe saved").json().get("config");
        source.run("backup restore --prefix again-", store).ended(0, "keeps its values of");
        assertThat(source.run("queue describe saved").json().get("config")).isEqualTo(before);
    }

    @Test
    void shouldMirrorAQueueUntilItsWorkersHaveMoved() {
        fill("moved");
        source.run("queue alter moved --dead-letter-topic moved.dead --config share.delivery.count.limit=3")
                .ended(0);
        List<ReceivedRecord> held = receive(source, "moved", "moved", 4);
        String[] mirror = CopiedCluster.arguments(
                "mirror --until-end --timeout 5m --topic moved --from", source.name(), "--to", target.name());

        CommandRun.of(mirror).ended(0, "without a dead-letter topic");
        assertThat(stored(target, "moved").settings()).containsEntry("share.delivery.count.limit", "0");

        acknowledge(source, "moved", held.get(0), AckOutcome.ACCEPT);
        source.run("queue alter moved --config retry.backoff.ms=7").ended(0);
        CommandRun.of(mirror).ended(0);
        assertThat(stored(target, "moved").settings()).containsEntry("retry.backoff.ms", "7");
        assertThat(stored(target, "moved").startOffsets()).isEqualTo(Map.of(new TopicPartition("moved", 0), 1L));

        List<ReceivedRecord> moved = receive(target, "moved", "moved", 3);
        acknowledge(source, "moved", held.get(1), AckOutcome.ACCEPT);
        CommandRun.of(mirror).ended(4, "GROUP_NOT_EMPTY");
        moved.forEach(record -> acknowledge(target, "moved", record, AckOutcome.ACCEPT));
        CommandRun.of(mirror).ended(0, "queue moved is ahead in the target");
    }

    @Test
    void shouldRejectChangesThatWouldDropOrBlockJobs() {
        fill("kept");
        source.run("queue reset kept --topic kept --to earliest --yes").ended(0);
        source.run("queue alter kept --dead-letter-topic kept.dead --config share.delivery.count.limit=2")
                .ended(0);
        String unset = "queue alter kept --reset " + QueueAdmin.DEAD_LETTER_TOPIC;
        acknowledge(source, "kept", receive(source, "kept", "kept", 1).get(0), AckOutcome.RELEASE);

        source.run("topic delete kept.dead").ended(4, "queue kept writes its dead letters");
        source.run("topic alter kept.dead --reset " + QueueAdmin.ACCEPTS_DEAD_LETTERS)
                .ended(4, "queue kept");
        source.run("topic alter kept.dead --config cleanup.policy=compact").ended(4, "queue kept");
        source.run("topic alter kept --config retention.ms=10s").ended(4, "unfinished records");
        source.run("topic alter kept --config retention.ms=1d --config message.timestamp.type=LogAppendTime")
                .ended(0);
        source.run("queue alter kept --config schedule=timestamp").ended(4, "LogAppendTime");
        source.run(unset).ended(4, "would drop records");

        source.run(unset + " --config share.delivery.count.limit=0").ended(0);
        source.run("topic delete kept.dead").ended(0);
    }

    @Test
    void shouldCompactDeadLettersOnlyByForce() {
        fill("done");
        source.run("queue alter done --dead-letter-topic done.dead").ended(0);
        acknowledge(source, "done", receive(source, "done", "done", 1).get(0), AckOutcome.REJECT);
        await().atMost(CopiedCluster.PATIENCE)
                .untilAsserted(() -> text("dead-letter list done.dead").ended(0, "done-0@0"));
        String compact = "topic alter done.dead --config cleanup.policy=compact";

        source.run(compact).ended(4, "dead-letter topic with records", "--force");
        CommandRun.withInput("""
                topics: [{name: done.dead, config: {cleanup.policy: compact}}]
                ...
                """, source.command("apply -f - --yes")).ended(2, "dead-letter topic with records");
        source.run("topic alter done.dead --reset " + QueueAdmin.ACCEPTS_DEAD_LETTERS)
                .ended(0);
        source.run(compact).ended(4, "dead-letter topic with records");

        source.run(compact + " --force").ended(0, "allowed by force");
    }

    @Test
    void shouldDeleteADeadLetterTopicBeforeItsQueue() {
        fill("ended");
        source.run("queue reset ended --topic ended --to earliest --yes").ended(0);
        source.run("queue alter ended --dead-letter-topic ended.dead").ended(0);

        text("topic delete ended.dead").ended(0, "queue ended writes its dead letters");
        source.run("queue delete ended").ended(0);
    }

    @Test
    void shouldForceChangesThatDropOrBlockJobs(@TempDir Path directory) throws IOException {
        fill("forced");
        source.run("queue alter forced --dead-letter-topic forced.dead").ended(0);
        acknowledge(source, "forced", receive(source, "forced", "forced", 1).get(0), AckOutcome.RELEASE);
        Path file = Files.writeString(
                directory.resolve("topics.yaml"), "topics: [{name: forced, config: {retention.ms: 59s}}]");

        source.run("topic delete forced.dead").ended(4, "topic delete --force");
        text("topic delete forced.dead --force").ended(0, "by force");
        source.run("topic alter forced --config retention.ms=1s --force --dry-run")
                .ended(0, "by force");
        source.run("apply --yes -f", file).ended(2, "apply --force");
        source.run("apply --yes --force -f", file).ended(0, "by force");
        source.run("topic alter forced --config cleanup.policy=compact --force").ended(0, "by force", "59000");
        source.run("queue delete forced --force").ended(0);
    }

    @Test
    void shouldReadATopicThatWasCreatedAfterAWorkerAskedForIt() {
        source.run("queue alter later --config share.auto.offset.reset=latest").ended(0);
        assertThatThrownBy(() -> receive(source, "later", "later", 1)).hasMessageContaining("later");

        fill("later");

        assertThat(values(receive(source, "later", "later", 4))).containsExactly("a", "b", "c", "d");
    }

    @Test
    void shouldSayWhyAJobFails() {
        fill("failing");
        source.run("queue reset failing --topic failing --to 3 --yes").ended(0);
        for (int attempt = 0; attempt < 3; attempt++) {
            acknowledge(
                    source, "failing", receive(source, "failing", "failing", 1).get(0), AckOutcome.RELEASE);
        }

        for (String command : List.of("queue describe failing", "cluster health")) {
            await().atMost(CopiedCluster.PATIENCE)
                    .untilAsserted(() -> text(command)
                            .ended(0, "has failed 3 times", "last Receive: 2", "last error: no such mailbox"));
        }
    }

    @Test
    void shouldListCancelAndResetScheduledJobs() {
        source.run("topic create timed --partitions 1").ended(0);
        source.run("queue alter timed --config schedule=timestamp").ended(0);
        Instant time;
        try (var producer =
                source.client().producer(Serdes.string(), Serdes.string()).build()) {
            for (int hours : List.of(24, 25, 0)) {
                producer.sendAndWait(ProducerRecord.of("timed", "key" + hours, "before")
                        .createdAt(Instant.now().plusSeconds(3_600L * hours)));
            }
            time = Instant.now().plusMillis(100);
            producer.sendAndWait(ProducerRecord.of("timed", "key", "after").createdAt(time));
        }
        receive(source, "timed", "timed", 2).forEach(job -> acknowledge(source, "timed", job, AckOutcome.ACCEPT));

        QueueAdmin queues = source.client().admin().queues();
        OffsetPlan toTime =
                queues.planReset("timed", List.of(), Position.time(time)).join();
        OffsetPlan toStart =
                queues.planReset(toTime.group(), List.of(), Position.earliest()).join();
        assertThat(toTime.to()).isEqualTo(toStart.to());
        queues.applyReset(toTime, false).join();
        assertThat(values(receive(source, "timed", "timed", 1))).containsExactly("after");
        queues.applyResetToTime(new OffsetPlan("timed", Map.of(), toTime.to()), time, true)
                .join();
        assertThat(values(receive(source, "timed", "timed", 1))).containsExactly("after");
        queues.applyReset(toStart, true).join();
        receive(source, "timed", "timed", 2).forEach(job -> acknowledge(source, "timed", job, AckOutcome.ACCEPT));

        source.run("queue reset timed --yes --to " + time).ended(0);
        assertThat(values(receive(source, "timed", "timed", 1))).containsExactly("after");

        text("queue scheduled timed --limit 1").ended(0, "key24", "more jobs");
        text("queue scheduled timed --key-format hex").ended(0, "6b65793234");
        String cancel = "queue cancel timed --topic timed --partition 0 --offset 0";
        source.run(cancel).ended(0);
        source.run(cancel).ended(3, "no scheduled job");
        assertThat(source.run("queue scheduled timed").ended(0, "key25").json()).hasSize(1);
    }

    @Test
    void shouldDeleteAQueueOnlyAfterItsIdleWorkerHasStopped() {
        source.run("topic create idle --partitions 1").ended(0);
        var listener = source.client()
                .listener(Serdes.string(), Serdes.string())
                .group("idle")
                .topics("idle")
                .queue()
                .start((job, out) -> {});
        try (listener) {
            await().atMost(CopiedCluster.PATIENCE).untilAsserted(() -> {
                source.run("queue describe idle").ended(0, "\"startOffset\":0");
                source.run("queue delete idle").ended(4, "are waiting for records");
            });
        }

        // Less than the lifetime of the watch that the worker has left behind.
        await().atMost(Duration.ofSeconds(25))
                .untilAsserted(() -> source.run("queue delete idle").ended(0));
    }

    private void fill(String topic) {
        source.run("topic create " + topic + " --partitions 1").ended(0);
        CommandRun.withInput("a\nb\nc\nd\n", source.command("produce " + topic)).ended(0);
    }

    private CommandRun text(String words) {
        return CommandRun.of(CopiedCluster.arguments(words + " --timeout 1m --profile", source.name()));
    }

    private void allow(String what) {
        source.run("acl allow ann " + what).ended(0);
    }

    private CommandRun asAnn(Path token, String words) {
        return source.run("queue " + words + " --token-file", token);
    }

    private static QueueDescription stored(CopiedCluster cluster, String group) {
        return cluster.client().admin().queues().describeStored(group).join();
    }

    static List<String> values(List<ReceivedRecord> records) {
        return records.stream().map(record -> record.getValue().toStringUtf8()).toList();
    }

    static List<ReceivedRecord> receive(CopiedCluster cluster, String group, String topic, int count) {
        List<ReceivedRecord> received = new ArrayList<>();
        await().pollInSameThread().atMost(CopiedCluster.PATIENCE).until(() -> {
            var request = ReceiveRequest.newBuilder()
                    .setGroup(group)
                    .addTopics(topic)
                    .setMaxRecords(count - received.size())
                    .setWaitMillis(1_000)
                    .setLockMillis(600_000);
            received.addAll(call(cluster, "Receive", request.build(), ReceiveResponse.parser())
                    .getRecordsList());
            return received.size() == count;
        });
        return received;
    }

    static void acknowledge(CopiedCluster cluster, String group, ReceivedRecord record, AckOutcome outcome) {
        var request = AcknowledgeRequest.newBuilder().setGroup(group);
        request.addAcksBuilder()
                .setReceipt(record.getReceipt())
                .setOutcome(outcome)
                .setMessage(outcome != AckOutcome.ACCEPT ? "no such mailbox" : "");
        assertThat(call(cluster, "Acknowledge", request.build(), AcknowledgeResponse.parser())
                        .getResultsList())
                .noneMatch(result -> result.hasError());
    }

    private static <T> T call(CopiedCluster cluster, String method, Message request, Parser<T> response) {
        try {
            return response.parseFrom(new WireCalls(cluster.client().admin())
                    .ask("thalweg.v1.QueueService/" + method, request.toByteArray())
                    .join());
        } catch (InvalidProtocolBufferException e) {
            throw new AssertionError(e);
        }
    }
}
