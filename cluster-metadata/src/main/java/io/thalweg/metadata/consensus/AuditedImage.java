package io.thalweg.metadata.consensus;

import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The image of a {@link SnapshotAudit}'s replay, which is compared with each snapshot on the way.
 *
 * <p>A wrong snapshot may be replaced only if the broker has not served with it. Otherwise later commands rely on it: a
 * new topic may have the partition uids of a lost one, and a replay would separate that topic from its records. The
 * broker has served if the log has its accepted registration after the old release's start.
 */
final class AuditedImage {

    private static final Logger LOG = LoggerFactory.getLogger(AuditedImage.class);

    private enum State {
        /** The replay agrees with the last snapshot. */
        AGREED,
        /** Since then, this broker has tried to register with a release below the feature level. */
        OLD_RELEASE_RAN,
        /** The last snapshot differs from the replay. */
        CONTRADICTED,
        /** The broker has served after one of the last two states, so its next snapshot takes the replay's place. */
        SERVED
    }

    private final int self;
    private ClusterImage image;
    private State state = State.AGREED;
    private boolean warned;

    AuditedImage(int self, ClusterImage base) {
        this.self = self;
        this.image = base;
    }

    ClusterImage image() {
        return image;
    }

    void apply(LogEntryProto entry) {
        if (!entry.hasStateMachineLogEntry()) {
            return;
        }
        Command command = CommandCodec.decodeCommitted(
                entry.getStateMachineLogEntry().getLogData().toByteArray());
        Applied applied = CommandApply.apply(image, command, entry.getIndex());
        image = applied.image();
        ConsensusRefusal.requireSupported(image.counters().featureLevel());
        if (command instanceof Command.RegisterBroker register
                && register.registration().id().value() == self) {
            onRegistration(
                    register.registration().featureLevel(), applied.reply().accepted());
        }
    }

    private void onRegistration(int featureLevel, boolean accepted) {
        if (accepted && state == State.CONTRADICTED) {
            warnOfUse();
        }
        if (accepted && state != State.AGREED) {
            state = State.SERVED;
        } else if (state == State.AGREED && featureLevel < image.counters().featureLevel()) {
            state = State.OLD_RELEASE_RAN;
        }
    }

    /** Compares the replay with the snapshot of the entry that was applied last. */
    boolean contradicts(ClusterImage stored) {
        boolean differs = stored.digest() != image.digest();
        if (differs && state == State.SERVED) {
            warnOfUse();
            image = stored;
            differs = false;
        }
        state = differs ? State.CONTRADICTED : State.AGREED;
        return differs;
    }

    /** Whether the last snapshot is wrong, and the broker has not served with it. */
    boolean isNewestSnapshotWrong() {
        return state == State.CONTRADICTED;
    }

    private void warnOfUse() {
        if (warned) {
            return;
        }
        warned = true;
        LOG.error("The metadata snapshot lacks changes that version 0.4.0 skipped. It is kept, because this broker has"
                + " served with it since. See docs/operations/upgrade.md#an-old-release-on-a-finalized-directory");
    }
}
