package io.thalweg.client.internal.runtime.keys;

import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.producer.Partitioner;
import io.thalweg.client.internal.retry.BrokerError;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.cluster.RetriedCall;
import io.thalweg.client.internal.runtime.port.KeyCalls;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Leads the attempts of one call to the leader of a key's partition. It follows a topic that is created again, unless
 * the call depends on the previous one: a later page of a history, or an append that may have been stored.
 *
 * <p>Runs on the loop. The caller may read {@link #log} once the call has completed.
 */
final class KeyRoute implements RetriedCall.Route {
    private final ClientCore core;
    private final String topic;
    private final byte[] key;
    private final boolean appends;
    private @Nullable UUID requiredId;
    private RetriedCall.Route leader;
    private int partition;
    private volatile KeyCalls.@Nullable Log log;
    /** Whether an attempt of an append had an unknown outcome. */
    private boolean inDoubt;

    private KeyRoute(ClientCore core, String topic, byte[] key, boolean appends, @Nullable UUID requiredId) {
        this.core = core;
        this.topic = topic;
        this.key = key;
        this.appends = appends;
        this.requiredId = requiredId;
        // Every topic has partition 0, so its route also reports a missing or forbidden topic.
        this.leader = core.leaderOf(new TopicPartition(topic, 0));
        core.watch().watch(topic, core.knownIndex());
    }

    static KeyRoute forRead(ClientCore core, String topic, byte[] key, @Nullable UUID topicId) {
        return new KeyRoute(core, topic, key, false, topicId);
    }

    static KeyRoute forAppend(ClientCore core, String topic, byte[] key) {
        return new KeyRoute(core, topic, key, true, null);
    }

    @Override
    public @Nullable BrokerAddress target() {
        TopicRoute known = core.watch().view().topic(topic);
        if (known != null) {
            int index = Partitioner.murmur2()
                    .partition(topic, key, known.partitions().size());
            if (!inDoubt) {
                log = new KeyCalls.Log(known.id(), index);
            }
            if (index != partition) {
                partition = index;
                leader = core.leaderOf(new TopicPartition(topic, index));
            }
        }
        return leader.target();
    }

    /** Concurrent calls by key have no order. */
    @Override
    public boolean mayStartInline() {
        return core.watch().view().topic(topic) != null;
    }

    @Override
    public boolean learn(BrokerError error) {
        // The key's former partition has no attempt, and will store none.
        inDoubt &= !error.details().containsKey("movedTo");
        if (appends && error.reason().outcomeUnknown()) {
            inDoubt = true;
            requiredId = log().topicId();
        }
        return leader.learn(error);
    }

    /** The broker or this client may lag behind the topic's creation or deletion, so the metadata decides. */
    @Override
    public boolean isFinal(BrokerError error) {
        if (error.reason() != ErrorReason.TOPIC_NOT_FOUND) {
            return error.reason() == ErrorReason.OUT_OF_ORDER_SEQUENCE || leader.isFinal(error);
        }
        TopicRoute known = core.watch().view().topic(topic);
        return requiredId != null && known != null && !known.id().equals(requiredId);
    }

    /** Whether an earlier attempt of an append may still be stored. */
    boolean isInDoubt() {
        return inDoubt;
    }

    /** The partition of the last attempt. */
    KeyCalls.Log log() {
        return Objects.requireNonNull(log);
    }
}
