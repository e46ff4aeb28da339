package io.thalweg.broker.rpc.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.thalweg.broker.log.testing.MemoryLogStore;
import io.thalweg.broker.record.BatchBuilder;
import io.thalweg.broker.record.BatchSeed;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.replication.action.Acks;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.runtime.access.LoadPending;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.testing.Appends;
import io.thalweg.broker.runtime.testing.DirectMetadata;
import io.thalweg.broker.runtime.testing.LocalBroker;
import io.thalweg.codec.compression.Codec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.TrimProposal;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.ListOffsetsRequest;
import io.thalweg.proto.v1.ListOffsetsResponse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Looking up the earliest offset, and offsets by time among batches that cannot be unpacked, or should not be. */
final class OffsetLookupTest {
    private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(7, 7)), 0);
    private static final BatchSeed SEED = new BatchSeed(7, 7, 0);
    private static final int SECTION_AT = 92;

    private final DirectMetadata metadata = new DirectMetadata(new UUID(1, 2));
    private final LocalBroker broker = LocalBroker.start(1, new MemoryLogStore(), BrokerEpoch.NONE, metadata);

    @BeforeEach
    void lead() {
        metadata.apply(new Command.CreateTopic(
                PARTITION.topic(),
                "orders",
                false,
                Map.of("min.insync.replicas", "1"),
                List.of(List.of(new BrokerId(1)))));
        await().until(() -> broker.access().positions(PARTITION) instanceof Outcome.Found
                && Appends.positions(broker.access(), PARTITION).epochCommitted());
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void shouldAnswerWithTheFirstRecordOfABatchThatCannotBeUnpacked() throws RejectedException {
        long early = append(batch(Codec.NONE, 10, 1_000, 1_001));
        for (Codec codec : List.of(Codec.GZIP, Codec.SNAPPY, Codec.LZ4, Codec.ZSTD)) {
            append(damaged(batch(codec, 500, 2_000, 2_002)));
        }
        long late = append(batch(Codec.ZSTD, 10, 3_000, 3_005));

        assertThat(at(1_001).getOffset()).isEqualTo(early + 1);
        assertThat(at(2_001).getOffset()).isEqualTo(early + 2);
        assertThat(at(2_001).getTimeMillis()).isEqualTo(2_002);
        assertThat(at(3_001).getOffset()).isEqualTo(late + 1);
    }

    @Test
    void shouldReadTheLatestOffsetAgainAfterTheLeaseIsRenewed() throws Exception {
        broker.lease(LeaseState.GRACE);
        var latest =
                LoadPending.run(() -> lookUp(ListOffsetsRequest.newBuilder().setLatest(true)), Runnable::run);
        long last = append(batch(Codec.NONE, 10, 1_000));
        assertThat(latest).isNotDone();

        broker.lease(LeaseState.HELD);

        assertThat(latest.get(1, TimeUnit.MINUTES).getOffset()).isEqualTo(last + 1);
    }

    @Test
    void shouldRejectAWaitingLookupWhenTheGracePeriodEnds() {
        broker.lease(LeaseState.GRACE);
        var afterLastRecord = LoadPending.run(() -> at(1_000), Runnable::run);
        assertThat(afterLastRecord).isNotDone();

        broker.lease(LeaseState.NONE);

        assertThat(afterLastRecord)
                .failsWithin(1, TimeUnit.MINUTES)
                .withThrowableThat()
                .withCauseInstanceOf(RejectedException.class);
    }

    @Test
    void shouldNotUnpackWhatCouldUseUpTheHeap() throws RejectedException {
        long base = append(batch(Codec.ZSTD, 9 << 20, 1_000, 1_005));

        assertThat(at(1_001).getOffset()).isEqualTo(base);
    }

    @Test
    void shouldNotNameAnEarliestOffsetBelowATrim() throws RejectedException {
        // given: what a new leader finds if the last high watermark has not reached it
        append(batch(Codec.NONE, 10, 1_000));
        Partition partition = Objects.requireNonNull(metadata.image().partition(PARTITION));
        var trim = new TrimProposal(partition.uid(), partition.leaderEpoch(), 3);
        metadata.apply(new Command.TrimPartitions(broker.identity(), List.of(trim)));
        Appends.awaitPositions(broker.access(), PARTITION, positions -> positions.logStart() > 0);

        // then
        assertThat(lookUp(ListOffsetsRequest.newBuilder().setEarliest(true)).getOffset())
                .isEqualTo(3);
    }

    @Test
    void shouldNotDenyALeadershipAndNameItselfAsTheLeader() {
        ImageView view = new ImageView(metadata.image());

        assertThat(new LeaderHints(view, "client", new BrokerId(1))
                        .notLeader(PARTITION)
                        .message())
                .startsWith("This broker is still starting or ending its leadership");
        assertThat(new LeaderHints(view, "client", new BrokerId(2))
                        .notLeader(PARTITION)
                        .message())
                .endsWith("the leader is broker 1.");
    }

    private ListOffsetsResponse at(long timeMillis) throws RejectedException {
        return lookUp(ListOffsetsRequest.newBuilder().setTimeMillis(timeMillis));
    }

    private ListOffsetsResponse lookUp(ListOffsetsRequest.Builder request) throws RejectedException {
        LeaderHints hints = new LeaderHints(new ImageView(metadata.image()), "client");
        return new OffsetLookup(broker.access(), hints).answer(PARTITION, request.build());
    }

    private long append(RecordBatch batch) {
        return Appends.append(broker.access(), PARTITION, Acks.ALL, batch)
                .orTimeout(10, TimeUnit.SECONDS)
                .join()
                .baseOffset();
    }

    private static RecordBatch batch(Codec codec, int valueBytes, long... times) {
        BatchBuilder builder = new BatchBuilder(SEED).codec(codec);
        for (long time : times) {
            builder.add(new byte[0], new byte[valueBytes], time);
        }
        return builder.build();
    }

    /** As one that was stored by a broker that did not look at it. */
    private static RecordBatch damaged(RecordBatch batch) {
        ByteBuffer bytes =
                ByteBuffer.allocate(batch.length()).put(batch.bytes()).flip();
        for (int at = SECTION_AT; at < bytes.limit(); at++) {
            bytes.put(at, (byte) ~bytes.get(at));
        }
        CRC32C crc = new CRC32C();
        crc.update(ByteBuffer.allocate(20).putLong(7).putLong(7).putInt(0).flip());
        crc.update(bytes.duplicate().limit(8));
        crc.update(bytes.duplicate().position(36));
        bytes.putInt(32, (int) crc.getValue());
        return RecordBatch.wrap(bytes);
    }
}
