package io.thalweg.broker.runtime.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.coordinator.Row;
import io.thalweg.broker.coordinator.TopicShape;
import io.thalweg.broker.runtime.coordinator.CoordinatorContext;
import io.thalweg.broker.runtime.coordinator.CoordinatorFailure;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import io.thalweg.broker.runtime.coordinator.DiskUse;
import io.thalweg.broker.runtime.coordinator.Shard;
import io.thalweg.broker.runtime.coordinator.Term;
import io.thalweg.metadata.model.LeaderEpoch;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An exception has the same consequences wherever a shard throws it. */
final class ShardExceptionTest {
    private final ScriptedPartition log = new ScriptedPartition(new PartitionId(new TopicId(new UUID(1, 1)), 0));
    private final List<Term> terms = new ArrayList<>();
    private final List<CoordinatorFailure> failures = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private String failing = "";

    @ParameterizedTest
    @ValueSource(strings = {"tick", "topics", "request", "posted", "effect"})
    void shouldFailOpenRequestsOnceAndRestoreTheCommittedRows(String place) {
        CoordinatorPartition<List<Shard>> partition = lead();
        Term first = terms.get(0);
        first.open(failures::add);
        first.submit(new Decision(List.of(new Row(new byte[] {1}, new byte[] {7})), () -> step("effect")));

        failing = place;
        partition.onTick(0);
        partition.onTopics(List.of(), Set.of());
        partition.request(DiskUse.READ_ONLY, failure -> {}, (shards, request) -> step("request"));
        first.post(() -> step("posted"));
        log.commitAll();

        assertThat(failures)
                .singleElement()
                .extracting(CoordinatorFailure::inDoubtEpoch)
                .isEqualTo(new LeaderEpoch(5));
        assertThat(events).endsWith(place, "stop");

        failing = "";
        partition.onTick(0);
        log.commitAll();
        first.submit(new Decision(List.of(), () -> step("ended term")));

        assertThat(terms).hasSize(2);
        assertThat(events).endsWith("stop", "restored 7", "topics");
    }

    private CoordinatorPartition<List<Shard>> lead() {
        var context = new CoordinatorContext<>(this::shards, (table, key, former, value) -> {}, () -> 0, id -> {});
        var partition = new CoordinatorPartition<>(log.id, log.reader(), DirectRequests::runAtOnce, log, context);
        log.appliedBy(partition);
        partition.onLeading(5);
        return partition;
    }

    private void step(String place) {
        events.add(place);
        if (place.equals(failing)) {
            throw new IllegalStateException("half done");
        }
    }

    private List<Shard> shards(Term term) {
        terms.add(term);
        return List.of(new Shard() {
            @Override
            public boolean owns(byte[] key) {
                return true;
            }

            @Override
            public void restore(byte[] key, byte[] value) {
                step("restored " + value[0]);
            }

            @Override
            public void onTopics(List<TopicShape> topics, Set<TopicId> deleted) {
                step("topics");
            }

            @Override
            public void onTick() {
                step("tick");
            }

            @Override
            public void stop() {
                step("stop");
            }
        });
    }
}
