package io.thalweg.broker.replication;

import io.thalweg.broker.replication.message.FollowerMessage;
import io.thalweg.broker.replication.message.PeerStream;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;

/**
 * How far one follower has come, within one leader epoch and one life of the follower: a new leader epoch begins with
 * none of these, a new broker epoch replaces it (rules R7 and R8).
 *
 * <p>{@code durableEnd <= logEnd <= nextOffset} always holds, and none of them ever goes back.
 */
final class FollowerProgress {
    private final PeerStream stream;
    private final long handledFault;
    private final long logStart;
    /** Acknowledged as written; at first only what the Follow called durable. */
    private long logEnd;
    /** Acknowledged as durable. */
    private long durableEnd;
    /** Whether it has acknowledged that it adopted the leader's epoch. */
    private boolean adopted;
    /** End of what was sent, or was there before: nothing above it can be acknowledged. */
    private long nextOffset;
    /** Batches from {@code nextOffset} on are being read; one read at a time. */
    private boolean reading;
    /** Once set it stays: the follower comes back with a Follow on the other lane. */
    private boolean moving;
    /** The leader's positions as last sent, -1 before the first time. */
    private long toldHighWatermark = -1;

    private long toldLogStart = -1;
    private final CatchUpClock catchUp;

    FollowerProgress(PeerStream stream, FollowerMessage.Follow follow, CatchUpClock catchUp) {
        this.stream = stream;
        this.handledFault = follow.handledFault();
        this.logStart = follow.logStart();
        this.durableEnd = Math.min(follow.durableEnd(), follow.logEnd());
        this.logEnd = durableEnd;
        this.nextOffset = follow.logEnd();
        this.catchUp = catchUp;
    }

    BrokerId broker() {
        return stream.peer();
    }

    BrokerEpoch brokerEpoch() {
        return stream.peerEpoch();
    }

    PeerStream stream() {
        return stream;
    }

    /** Image index of the newest fault of the follower's replica that its acknowledgements take in. */
    long handledFault() {
        return handledFault;
    }

    /** The follower's log start when it was matched. */
    long logStart() {
        return logStart;
    }

    /** Takes over an acknowledgement; false if it is not one that this follower can send. */
    boolean acknowledge(FollowerMessage.Ack ack) {
        if (ack.logEnd() < logEnd || ack.durableEnd() < durableEnd || ack.logEnd() > nextOffset) {
            return false;
        }
        if (ack.durableEnd() > ack.logEnd()) {
            return false;
        }
        logEnd = ack.logEnd();
        durableEnd = ack.durableEnd();
        adopted = ack.adopted();
        return true;
    }

    /** The acknowledged end as the durability mode counts it. */
    long end(boolean countsDurable) {
        return countsDurable ? durableEnd : logEnd;
    }

    boolean adopted() {
        return adopted;
    }

    long durableEnd() {
        return durableEnd;
    }

    /** Where the next data for it begins. */
    long nextOffset() {
        return nextOffset;
    }

    boolean reading() {
        return reading;
    }

    void readBegan() {
        reading = true;
    }

    void readEnded(long next) {
        reading = false;
        nextOffset = next;
    }

    /** Whether it was told to follow on the other lane: nothing is sent to it here any more, its acks still count. */
    boolean moving() {
        return moving;
    }

    void moves() {
        moving = true;
    }

    boolean knows(long logStart, long highWatermark) {
        return toldHighWatermark >= highWatermark && toldLogStart >= logStart;
    }

    void told(long logStart, long highWatermark) {
        toldHighWatermark = highWatermark;
        toldLogStart = logStart;
    }

    CatchUpClock catchUp() {
        return catchUp;
    }
}
