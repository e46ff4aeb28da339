package io.thalweg.metadata.consensus;

import static io.thalweg.metadata.consensus.TestCommands.registration;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.quorum.AppliedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.junit.jupiter.api.Test;

/** What a voter does with entries that another version has committed. */
final class MetadataStateMachineTest implements StateMachineListener {
    private static final UUID CLUSTER = new UUID(7, 7);

    private final AppliedLog applied = new AppliedLog(ClusterImage.empty(CLUSTER));
    private final List<String> fatal = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final MetadataStateMachine machine = new MetadataStateMachine(
            CLUSTER, applied, this, (what, cause) -> fatal.add(what + ": " + cause), () -> 0, directory -> {});

    @Test
    void shouldMarkTheDirectoryBeforeItAppliesALevel() {
        apply(registration(4));
        apply(registration(5));
        apply(new Command.FinaliseFeatures(5));

        assertThat(events).containsExactly("level 4 after entry 0", "level 5 after entry 2");
    }

    @Test
    void shouldHaltBeforeALevelAboveItsOwn() {
        int later = FeatureLevel.SUPPORTED + 1;
        apply(registration(FeatureLevel.SUPPORTED));
        apply(registration(later));

        assertThatThrownBy(() -> apply(new Command.FinaliseFeatures(later))).isInstanceOf(ConsensusRefusal.class);

        assertThat(fatal).singleElement().asString().contains("has feature level " + later);
        assertThat(machine.getLastAppliedTermIndex().getIndex()).isEqualTo(2);
        assertThat(applied.index()).isEqualTo(2);
    }

    @Test
    void shouldHaltBeforeACommandThatItCannotDecode() {
        apply(new Command.Barrier());
        byte[] field2000 = {(byte) 0x82, 0x7d, 0};

        assertThatThrownBy(() -> apply(field2000)).isInstanceOf(IllegalStateException.class);

        assertThat(fatal).singleElement().asString().contains("cannot be decoded");
        assertThat(machine.getLastAppliedTermIndex().getIndex()).isEqualTo(1);
        assertThat(applied.index()).isEqualTo(1);
    }

    @Test
    void shouldPassTheEmptyCommandThatOlderLeadersLogForAnInvalidRegistration() {
        apply(new byte[0]);

        assertThat(applied.index()).isEqualTo(1);
        assertThat(fatal).isEmpty();
    }

    @Test
    void shouldLeaveADifferentDigestToTheMajority() {
        apply(new Command.Barrier());

        apply(new Command.Digest(1, applied.image().digest() + 1));

        assertThat(events).containsExactly("the leader differs at 1");
        assertThat(fatal).isEmpty();
    }

    private void apply(Command command) {
        apply(CommandCodec.encode(command));
    }

    private void apply(byte[] command) {
        LogEntryProto entry = LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(applied.index() + 1)
                .setStateMachineLogEntry(
                        StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(command)))
                .build();
        machine.applyTransaction(TransactionContext.newBuilder()
                        .setStateMachine(machine)
                        .setServerRole(RaftPeerRole.FOLLOWER)
                        .setLogEntry(entry)
                        .build())
                .join();
    }

    @Override
    public void beforeUsingLevel(int featureLevel) {
        events.add("level " + featureLevel + " after entry " + applied.index());
    }

    @Override
    public void onLeaderDiffers(long imageIndex) {
        events.add("the leader differs at " + imageIndex);
    }

    @Override
    public void onSnapshot(long index, long nanos) {}

    @Override
    public void onLeaderChanged(boolean self) {}

    @Override
    public void onLeaderReady() {}

    @Override
    public void onNotLeader() {}

    @Override
    public void onShutdown() {}
}
