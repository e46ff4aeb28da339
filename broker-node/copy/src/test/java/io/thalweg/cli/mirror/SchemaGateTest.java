package io.thalweg.cli.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.PlainRecord;
import io.thalweg.broker.record.RecordHeader;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.copy.StoredBatch;
import io.thalweg.codec.compression.Codec;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class SchemaGateTest implements SchemaGate.Registry {
    private static final int COPIED = 1;
    private static final int NEW = 2;

    private long syncs;
    private long sourceEnd = 3;

    @ParameterizedTest
    @EnumSource(Codec.class)
    void shouldAdmitAnUnknownIdOnlyAfterASyncThatBeganAfterItWasWritten(Codec codec) {
        var gate = new SchemaGate(this, () -> sourceEnd);
        List<StoredBatch> log = List.of(
                batch(codec, 0, COPIED, COPIED),
                batch(codec, 1, COPIED, NEW),
                batch(codec, 2, COPIED, NEW),
                batch(codec, 3, NEW, COPIED));

        assertThat(gate.admit(log.subList(0, 2))).isEqualTo(log.subList(0, 1));
        assertThat(gate.admit(log.subList(1, 2))).isEmpty();
        syncs++;
        sourceEnd = 4;
        assertThat(gate.admit(log.subList(1, 4))).isEqualTo(log.subList(1, 3));
        assertThat(gate.admit(log.subList(3, 4))).isEmpty();
        syncs++;
        assertThat(gate.admit(log.subList(3, 4))).hasSize(1);
    }

    @Test
    void shouldAdmitWhatItHasReadIfTheSourceWithholdsItsEnd() {
        var gate = new SchemaGate(this, () -> {
            throw ThalwegException.of(ErrorReason.TIMED_OUT, "the lease has expired");
        });
        List<StoredBatch> log =
                List.of(batch(Codec.NONE, 0, NEW, NEW), batch(Codec.NONE, 1, NEW, NEW), batch(Codec.NONE, 2, NEW, NEW));

        assertThat(gate.admit(log.subList(0, 2))).isEmpty();
        syncs++;
        assertThat(gate.admit(log)).isEqualTo(log.subList(0, 2));
    }

    @Test
    void shouldWaitForASyncAtAGuidInAHeader() {
        var header = new RecordHeader("__value_schema_id", ByteBuffer.allocate(17), false);
        var batch = new BatchBuilder(new BatchSeed(1, 1, 0))
                .add(new PlainRecord(null, null, List.of(header), 0))
                .build();
        List<StoredBatch> log = List.of(new StoredBatch(0, 1, 1, 0, 0, false, -1, batch.bytes()));
        var gate = new SchemaGate(this, () -> sourceEnd);

        assertThat(gate.admit(log)).isEmpty();
        syncs++;
        assertThat(gate.admit(log)).isEqualTo(log);
    }

    private static StoredBatch batch(Codec codec, long offset, int keyId, int valueId) {
        var batch = new BatchBuilder(new BatchSeed(1, 1, 0))
                .codec(codec)
                .add(data(keyId), data(valueId), 0)
                .build();
        return new StoredBatch(offset, offset + 1, 1, 0, 0, false, -1, batch.bytes());
    }

    private static byte[] data(int id) {
        return ByteBuffer.allocate(1_000).putInt(1, id).array();
    }

    @Override
    public boolean mayLack(int id) {
        return id != COPIED;
    }

    @Override
    public boolean isQuorumLost() {
        return false;
    }

    @Override
    public long nextSync() {
        return syncs + 1;
    }

    @Override
    public boolean trySync(long number) {
        return syncs >= number;
    }
}
