package io.thalweg.broker.runtime.sending;

import io.thalweg.broker.runtime.loop.Turn;

/** A led partition that sends batches to followers. */
public interface SendingPartition {
    /** Name of the partition on a stream: its uid. */
    int slot();

    /**
     * Reads and sends what the grant allows, then calls {@link FollowerSenders#finish}, now or later.
     *
     * @param turn of the calling loop, which may not be the partition's own
     */
    void send(Turn turn, SendGrant grant);
}
