package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.coordinator.Decision;
import io.thalweg.broker.record.TransactionMarker;
import io.thalweg.broker.transaction.EnlistResponse;
import io.thalweg.broker.transaction.Enlistment;
import io.thalweg.metadata.model.PartitionId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The surroundings of a coordinator that do nothing until the test says so, with a virtual clock. */
public final class ScriptedHost implements CoordinatorHost {
    public record SentMarker(PartitionId participant, TransactionMarker marker, Consumer<Boolean> result) {}

    public record SentEnlistment(Enlistment enlistment, Consumer<EnlistResponse> responses) {}

    /** The committed rows. */
    public final NavigableMap<byte[], byte[]> table = new TreeMap<>(Arrays::compareUnsigned);

    public final Deque<SentMarker> markers = new ArrayDeque<>();
    public final Deque<SentEnlistment> enlistments = new ArrayDeque<>();
    final List<String> notes = new ArrayList<>();
    public long nowMillis = 1_000;
    public long wallOffsetMillis = 1_700_000_000_000L;
    /** How far the wall clock is ahead while the broker doubts it. */
    long doubtedMillis;

    public int writes;
    public boolean hasProducerIds = true;

    private final Deque<Decision> uncommitted = new ArrayDeque<>();
    private long nextProducerId = 100;

    public void commitAll() {
        while (!uncommitted.isEmpty()) {
            Decision decision = uncommitted.remove();
            decision.rows().forEach(row -> store(row.key(), row.value()));
            decision.effects().run();
        }
    }

    public void store(byte[] key, byte @Nullable [] value) {
        if (value == null) {
            table.remove(key);
        } else {
            table.put(key, value);
        }
    }

    /** All markers that were sent are stored. */
    public List<SentMarker> storeMarkers() {
        return respondToMarkers(true);
    }

    public List<SentMarker> respondToMarkers(boolean stored) {
        List<SentMarker> sent = List.copyOf(markers);
        markers.clear();
        sent.forEach(marker -> marker.result().accept(stored));
        return sent;
    }

    /** Loses the uncommitted decisions, and the responses to everything that was sent. */
    public void endTerm() {
        uncommitted.clear();
        markers.clear();
        enlistments.clear();
    }

    @Override
    public void note(String line) {
        notes.add(line);
    }

    @Override
    public long steadyMillis() {
        return nowMillis;
    }

    @Override
    public long wallMillis() {
        return wallOffsetMillis + nowMillis + doubtedMillis;
    }

    @Override
    public long earliestMillis() {
        return wallMillis() - Math.max(0, doubtedMillis);
    }

    @Override
    public long latestMillis() {
        return wallMillis() - Math.min(0, doubtedMillis);
    }

    @Override
    public void submit(Decision decision) {
        writes += decision.rows().isEmpty() ? 0 : 1;
        if (decision.rows().isEmpty() && uncommitted.isEmpty()) {
            decision.effects().run();
        } else {
            uncommitted.add(decision);
        }
    }

    @Override
    public void writeMarker(PartitionId participant, TransactionMarker marker, Consumer<Boolean> result) {
        markers.add(new SentMarker(participant, marker, result));
    }

    @Override
    public void enlist(Enlistment enlistment, Consumer<EnlistResponse> responses) {
        enlistments.add(new SentEnlistment(enlistment, responses));
    }

    @Override
    public OptionalLong takeProducerId() {
        return hasProducerIds ? OptionalLong.of(nextProducerId++) : OptionalLong.empty();
    }
}
