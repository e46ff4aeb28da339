package io.thalweg.broker.runtime;

import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.metadata.model.BrokerId;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Whom the data plane calls. All are called from its threads and must not block.
 *
 * @param appliedImageIndex every partition has acted on the image at this index, and deletions it asked for are
 *     durable; grows. The session's heartbeats carry it.
 * @param lease the state of this broker's lease at the moment of the call
 * @param readsSuspended whether reads are rejected, because the ACLs of this broker may be outdated
 * @param metadataLeader broker id of the metadata leader, 0 when unknown
 * @param onFatal a storage fault, or a bug that no single partition can be blamed for: the process must halt at once
 */
public record RuntimeCallbacks(
        LongConsumer appliedImageIndex,
        Supplier<LeaseState> lease,
        BooleanSupplier readsSuspended,
        IntSupplier metadataLeader,
        Consumer<Throwable> onFatal) {
    boolean isLedByAnother(BrokerId self) {
        int leader = metadataLeader.getAsInt();
        return leader != 0 && leader != self.value();
    }
}
