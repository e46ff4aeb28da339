package io.thalweg.broker.rpc.peer;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.proto.v1.Data;
import io.thalweg.proto.v1.LeaderMessage;
import io.thalweg.proto.v1.Ping;
import io.thalweg.proto.v1.Push;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class PushReaderTest {
    private static final LeaderMessage PUSH = LeaderMessage.newBuilder()
            .setPush(Push.newBuilder()
                    .addData(Data.newBuilder().setBatches(ByteString.copyFromUtf8("first")))
                    .addData(Data.newBuilder().setSlot(-1).setLeaderEpoch(Long.MAX_VALUE))
                    .addData(Data.newBuilder()
                            .setSlot(300)
                            .setLeaderEpoch(2)
                            .setHighWatermark(1L << 40)
                            .setLogStart(7)
                            .setBatches(ByteString.copyFrom(new byte[200]))))
            .build();

    @Test
    void shouldLeaveTheBatchesInTheirMemory() throws InvalidProtocolBufferException {
        PushReader.Parsed read = Objects.requireNonNull(PushReader.read(direct(PUSH.toByteArray())));

        assertThat(withBatches(read)).isEqualTo(PUSH);
        assertThat(read.batches()).allMatch(ByteBuffer::isDirect);
    }

    @Test
    void shouldLeaveOtherMessagesToProtobuf() throws InvalidProtocolBufferException {
        LeaderMessage ping =
                LeaderMessage.newBuilder().setPing(Ping.getDefaultInstance()).build();

        assertThat(PushReader.read(direct(ping.toByteArray()))).isNull();
    }

    @Test
    void shouldAgreeWithProtobufOnEveryDamagedMessageThatItAccepts() throws InvalidProtocolBufferException {
        Random random = new Random(1);
        byte[] whole = PUSH.toByteArray();
        ByteBuffer memory = ByteBuffer.allocateDirect(whole.length);
        int accepted = 0;
        for (int round = 0; round < 20_000; round++) {
            byte[] bytes = Arrays.copyOf(whole, round % 4 == 0 ? 1 + random.nextInt(whole.length) : whole.length);
            bytes[random.nextInt(Math.min(70, bytes.length))] = (byte) random.nextInt();
            PushReader.Parsed read;
            try {
                read = PushReader.read(memory.clear().put(bytes).flip());
            } catch (InvalidProtocolBufferException rejected) {
                continue;
            }
            if (read != null) {
                accepted++;
                assertThat(withBatches(read)).isEqualTo(LeaderMessage.parseFrom(bytes));
            }
        }
        assertThat(accepted).isBetween(1_000, 19_000);
    }

    private static LeaderMessage withBatches(PushReader.Parsed read) {
        LeaderMessage.Builder message = read.message().toBuilder();
        for (int index = 0; index < read.batches().size(); index++) {
            message.getPushBuilder()
                    .getDataBuilder(index)
                    .setBatches(ByteString.copyFrom(read.batches().get(index).duplicate()));
        }
        return message.build();
    }

    private static ByteBuffer direct(byte[] bytes) {
        return ByteBuffer.allocateDirect(bytes.length).put(bytes).flip();
    }
}
