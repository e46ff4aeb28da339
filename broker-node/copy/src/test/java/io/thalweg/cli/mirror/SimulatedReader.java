package io.thalweg.cli.mirror;

import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.copy.TargetGroups;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import java.util.Map;
import java.util.Set;
import java.util.UUID;

/** The target's offset of the group {@link SimulatedSource#READER}. */
final class SimulatedReader implements TargetGroups.Positions {
    private final SimulatedLogs target;

    /** -1 while the group does not exist. */
    long offset = -1;

    SimulatedReader(SimulatedLogs target) {
        this.target = target;
    }

    static Map<String, Map<TopicPartition, CommittedOffset>> of(ReaderPositions positions) {
        return positions.without(Set.of("bank")).groups();
    }

    boolean delete() {
        target.call(() -> offset = -1);
        return true;
    }

    @Override
    public Map<TopicPartition, CommittedOffset> get(String group, Map<String, UUID> topics) {
        return target.call(
                () -> offset < 0 ? Map.of() : Map.of(SimulatedSource.DEBITS.partition(), CommittedOffset.of(offset)));
    }

    @Override
    public void set(String group, Map<TopicPartition, CommittedOffset> positions, Map<String, UUID> topics) {
        positions.values().forEach(position -> target.call(() -> offset = position.offset()));
    }
}
