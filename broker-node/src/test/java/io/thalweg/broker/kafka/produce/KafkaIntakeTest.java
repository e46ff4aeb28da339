package io.thalweg.broker.kafka.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.record.KafkaLibrary;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.broker.runtime.access.AppendRequest;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.broker.transaction.TransactionalWrite;
import io.thalweg.codec.compression.Codec;
import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.Operation;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import thalweg.shaded.kafka.common.compress.Compression;
import thalweg.shaded.kafka.common.message.ProduceRequestData;
import thalweg.shaded.kafka.common.protocol.Errors;
import thalweg.shaded.kafka.common.record.internal.MemoryRecords;
import thalweg.shaded.kafka.common.record.internal.SimpleRecord;

final class KafkaIntakeTest {

    private static final BrokerId BROKER = new BrokerId(1);

    private ByteBuffer frame = KafkaLibrary.sent(Codec.NONE, KafkaLibrary.threeRecords());

    @Test
    void shouldKeepNothingOfTheFrame() throws Exception {
        AppendRequest append = read(new ScriptedAccess(cluster()), "orders", 3);

        frame.put(0, new byte[frame.limit()]);

        assertThat(KafkaLibrary.walked(append.batch())).isEqualTo(KafkaLibrary.placed(0, KafkaLibrary.threeRecords()));
    }

    @Test
    void shouldAcceptMessageSetsOnlyInTheVersionsBeforeRecordBatches() throws Exception {
        frame = KafkaLibrary.messages(1, 0, Codec.NONE, KafkaLibrary.records(2, 1));

        assertThat(read(new ScriptedAccess(cluster()), "orders", 2).batch().recordCount())
                .isEqualTo(2);
        assertThatThrownBy(() -> read(new ScriptedAccess(cluster()), "orders", 3))
                .hasMessageContaining("message format 1");
    }

    @Test
    void shouldRefuseTheBrokersOwnTopics() {
        assertRefused(new ScriptedAccess(cluster()), "__coordinator", Errors.INVALID_TOPIC_EXCEPTION);
    }

    @Test
    void shouldNeedTheRightToWriteAndNotTellWhichTopicsExist() throws Exception {
        ScriptedAccess access = new ScriptedAccess(cluster());
        access.change(edit -> edit.mode(AccessMode.ENFORCE));

        assertRefused(access, "orders", Errors.TOPIC_AUTHORIZATION_FAILED);
        assertRefused(access, "missing", Errors.TOPIC_AUTHORIZATION_FAILED);

        access.change(edit -> edit.put(ScriptedAccess.allow("alice", Right.topic(Operation.WRITE, "orders"))));
        assertThat(read(access, "orders", 11).batch().recordCount()).isEqualTo(3);
    }

    @Test
    void shouldAddThePartitionToATransactionFromVersion12() throws Exception {
        ScriptedAccess access = new ScriptedAccess(cluster());

        assertThat(readTransactional(access, "billing", -1, 11).transaction())
                .isEqualTo(new TransactionalWrite(Enlistment.Kind.VERIFY, 0, "alice"));
        assertThat(readTransactional(access, "billing", -1, 12).transaction())
                .isEqualTo(new TransactionalWrite(Enlistment.Kind.ADD, 0, "alice"));
    }

    @Test
    void shouldRefuseATransactionalBatchWithoutAValidIdOrAllAcks() {
        ScriptedAccess access = new ScriptedAccess(cluster());

        assertTransactionRefused(access, null, -1, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertTransactionRefused(access, "", -1, Errors.INVALID_REQUEST);
        assertTransactionRefused(access, "__member/m/billing", -1, Errors.INVALID_REQUEST);
        assertTransactionRefused(access, "billing", 1, Errors.INVALID_REQUIRED_ACKS);
    }

    @Test
    void shouldNeedThePermissionToWriteWithTheTransactionalId() throws Exception {
        ScriptedAccess access = new ScriptedAccess(cluster());
        access.change(edit -> edit.mode(AccessMode.ENFORCE));
        access.change(edit -> edit.put(ScriptedAccess.allow("alice", Right.topic(Operation.WRITE, "orders"))));
        access.change(
                edit -> edit.put(ScriptedAccess.allow("alice", Right.transactionalId(Operation.WRITE, "billing"))));

        assertTransactionRefused(access, "other", -1, Errors.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        assertThat(readTransactional(access, "billing", -1, 12).batch().isTransactional())
                .isTrue();
    }

    private static void assertTransactionRefused(ScriptedAccess access, @Nullable String id, int acks, Errors error) {
        assertThatThrownBy(() -> readTransactional(access, id, acks, 12))
                .isInstanceOfSatisfying(
                        KafkaIntake.RefusedException.class,
                        e -> assertThat(e.error()).isEqualTo(error));
    }

    private static AppendRequest readTransactional(ScriptedAccess access, @Nullable String id, int acks, int version)
            throws Exception {
        var request = new ProduceRequestData().setTransactionalId(id).setAcks((short) acks);
        var records = MemoryRecords.withTransactionalRecords(
                Compression.NONE, 7, (short) 0, 0, new SimpleRecord(new byte[1]));
        return new KafkaIntake(access.view.image(), request, (short) version, access.caller("alice"), () -> 0)
                .read("orders", 0, records.buffer());
    }

    private void assertRefused(ScriptedAccess access, String topic, Errors error) {
        assertThatThrownBy(() -> read(access, topic, 11))
                .isInstanceOfSatisfying(
                        RejectedException.class,
                        e -> assertThat(ProduceErrors.of(e.failure())).isEqualTo(error));
    }

    private AppendRequest read(ScriptedAccess access, String topic, int version) throws Exception {
        ProduceRequestData request = new ProduceRequestData().setAcks((short) -1);
        return new KafkaIntake(access.view.image(), request, (short) version, access.caller("alice"), () -> 0)
                .read(topic, 0, frame);
    }

    private static ClusterImage cluster() {
        UUID id = new UUID(1, 1);
        var registration = new BrokerRegistration(
                BROKER,
                id,
                id,
                new TreeMap<>(),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                FeatureLevel.SUPPORTED);
        ClusterImage image = applied(ClusterImage.empty(id), new Command.RegisterBroker(registration));
        image = applied(
                image,
                new Command.ActivateBroker(
                        Objects.requireNonNull(image.broker(BROKER)).identity()));
        return applied(applied(image, topic(1, "orders", false)), topic(2, "__coordinator", true));
    }

    private static Command topic(int id, String name, boolean internal) {
        Map<String, String> config = Map.of("min.insync.replicas", "1");
        return new Command.CreateTopic(new TopicId(new UUID(7, id)), name, internal, config, List.of(List.of(BROKER)));
    }

    private static ClusterImage applied(ClusterImage image, Command command) {
        Applied applied = CommandApply.apply(image, command, image.index() + 1);
        assertThat(applied.reply().accepted()).as("%s", applied.reply()).isTrue();
        return applied.image();
    }
}
