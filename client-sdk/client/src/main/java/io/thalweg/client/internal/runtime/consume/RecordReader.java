package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.RecordDeserializationException;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.consumer.ConsumerRecords;
import io.thalweg.client.api.consumer.ConsumerSettings;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Decodes fetched batches into records, and tracks the position in each partition. Only the polling thread uses it,
 * except for {@link #assignment()}, {@link #paused()}, {@link #committed} and {@link #commitFailed}.
 */
final class RecordReader<K, V> {
    private final FetchSession session;
    private final FetchBuffer buffer;
    private final ConsumerSettings<K, V> settings;
    private final Map<TopicPartition, Cursor> cursors = new ConcurrentSkipListMap<>();
    private final ArrayDeque<ChunkReader<K, V>> chunks = new ArrayDeque<>();
    /** Chunks that the running read has passed over, newest first, and their partitions. */
    private final ArrayDeque<ChunkReader<K, V>> heldBack = new ArrayDeque<>();

    private final Set<TopicPartition> satisfied = new HashSet<>();
    private Demand demand = Demand.UNBOUNDED;
    private int generations;
    private long polls;
    /** Whether a cursor may have a failure that no poll has thrown yet. */
    private boolean hasFailure;

    RecordReader(FetchSession session, FetchBuffer buffer, ConsumerSettings<K, V> settings) {
        this.session = session;
        this.buffer = buffer;
        this.settings = settings;
    }

    void bound(Demand by) {
        demand = by;
    }

    Set<TopicPartition> assignment() {
        return new TreeSet<>(cursors.keySet());
    }

    /** Any thread may ask. */
    List<Cursor> cursors() {
        return List.copyOf(cursors.values());
    }

    /** Reads exactly these, as the application says; those that are read already go on. */
    void assign(Set<TopicPartition> partitions, StartAt start) {
        session.subscribed(false);
        replace(partitions, start);
    }

    /** Reads exactly these, as the group says; those that are read already go on. */
    void own(Set<TopicPartition> partitions) {
        session.subscribed(true);
        replace(partitions, new StartAt.Committed());
    }

    private void replace(Set<TopicPartition> partitions, StartAt start) {
        Set<TopicPartition> gone = new HashSet<>(cursors.keySet());
        gone.removeAll(partitions);
        remove(gone);
        for (TopicPartition partition : new TreeSet<>(partitions)) {
            cursors.computeIfAbsent(partition, added -> new Cursor(added, start, () -> ++generations));
        }
    }

    void remove(Set<TopicPartition> partitions) {
        for (TopicPartition partition : partitions) {
            if (cursors.remove(partition) != null) {
                session.stop(partition);
            }
        }
    }

    Cursor cursor(TopicPartition partition) {
        Cursor cursor = cursors.get(partition);
        if (cursor == null) {
            throw new IllegalStateException(partition + " is not assigned to this consumer");
        }
        return cursor;
    }

    void seek(TopicPartition partition, StartAt to) {
        cursor(partition).moveTo(to);
    }

    /** An offset in the topic that has the name now. */
    StartAt offset(TopicPartition partition, long offset) {
        return new StartAt.Offset(offset, -1, session.topicId(partition.topic()));
    }

    /** An offset in the topic that is being read. */
    StartAt offsetRead(TopicPartition partition, long offset) {
        return new StartAt.Offset(offset, -1, cursor(partition).topicId());
    }

    void pause(TopicPartition partition) {
        Cursor cursor = cursor(partition);
        if (!cursor.isPaused()) {
            cursor.pause();
            session.stop(partition);
        }
    }

    void resume(TopicPartition partition) {
        cursor(partition).resume();
    }

    Set<TopicPartition> paused() {
        Set<TopicPartition> paused = new TreeSet<>();
        cursors.forEach((partition, cursor) -> {
            if (cursor.isPaused()) {
                paused.add(partition);
            }
        });
        return paused;
    }

    /** What all polls have returned. */
    Map<TopicPartition, CommittedOffset> positions() {
        return commits(Cursor::isKnown, Cursor::toCommit);
    }

    /** What the polls before the last one returned. */
    Map<TopicPartition, CommittedOffset> processed() {
        return commits(Cursor::isKnown, Cursor::processedToCommit);
    }

    /** The part of {@link #processed()} that was not committed yet. */
    Map<TopicPartition, CommittedOffset> uncommitted() {
        return commits(Cursor::isDirty, Cursor::processedToCommit);
    }

    private Map<TopicPartition, CommittedOffset> commits(
            Predicate<Cursor> which, Function<Cursor, CommittedOffset> commit) {
        Map<TopicPartition, CommittedOffset> commits = new HashMap<>();
        cursors.forEach((partition, cursor) -> {
            if (which.test(cursor)) {
                commits.put(partition, commit.apply(cursor));
            }
        });
        return commits;
    }

    /** The topics that the partitions are read from, as far as that is known. Any thread may ask. */
    Map<TopicPartition, UUID> topicIds() {
        Map<TopicPartition, UUID> ids = new HashMap<>();
        cursors.forEach((partition, cursor) -> {
            UUID id = cursor.topicId();
            if (id != null) {
                ids.put(partition, id);
            }
        });
        return ids;
    }

    /** The application polls again, so it is done with what it got. */
    void pollBegins() {
        polls++;
        cursors.values().forEach(Cursor::pollBegins);
    }

    long polls() {
        return polls;
    }

    /** The application stops without another poll, perhaps because processing failed. */
    void forgetUnprocessed() {
        cursors.values().forEach(Cursor::forgetUnprocessed);
    }

    /** Whether {@link #processed()} is less than {@link #positions()}. */
    boolean hasUnprocessed() {
        return cursors.values().stream().anyMatch(Cursor::hasUnprocessed);
    }

    void committed(Map<TopicPartition, CommittedOffset> offsets) {
        offsets.forEach((partition, offset) -> {
            Cursor cursor = cursors.get(partition);
            if (cursor != null) {
                cursor.committed(offset.offset());
            }
        });
    }

    void commitFailed(Map<TopicPartition, CommittedOffset> offsets) {
        offsets.forEach((partition, offset) -> {
            Cursor cursor = cursors.get(partition);
            if (cursor != null) {
                cursor.commitFailed(offset.offset());
            }
        });
    }

    /** As {@link #prepare}, but finds out the position of this partition even if it is paused. */
    void locate(Cursor cursor) {
        if (cursor.isPaused() && !cursor.isKnown() && !cursor.isStarted()) {
            start(cursor);
        }
        prepare();
    }

    /** Ends {@link #locate(Cursor)}: stops fetching from a paused partition that was started for its position only. */
    void located(TopicPartition partition) {
        Cursor cursor = cursors.get(partition);
        if (cursor != null && cursor.isPaused() && cursor.isStarted()) {
            cursor.restart();
            session.stop(partition);
        }
    }

    private void start(Cursor cursor) {
        cursor.started();
        session.start(cursor.partition(), cursor.generation(), cursor.start());
    }

    /** Starts what is to be started and takes in what has come. */
    void prepare() {
        for (Cursor cursor : cursors.values()) {
            if (cursor.needsStart()) {
                start(cursor);
            }
        }
        FetchEntry entry = buffer.poll();
        while (entry != null) {
            take(entry);
            entry = buffer.poll();
        }
    }

    private void take(FetchEntry entry) {
        Cursor cursor = cursors.get(entry.partition());
        if (cursor == null || cursor.generation() != entry.generation()) {
            if (entry instanceof FetchEntry.Data data) {
                session.consumed(data);
            }
            return;
        }
        switch (entry) {
            case FetchEntry.Data data -> chunks.add(new ChunkReader<>(data, cursor, settings));
            case FetchEntry.Located located -> locate(cursor, located);
            case FetchEntry.Failed failed -> {
                cursor.fail(failed.cause());
                hasFailure = true;
            }
        }
    }

    /** Applies a new position after the fetched records that are still unread: otherwise they would be skipped. */
    private void locate(Cursor cursor, FetchEntry.Located located) {
        ChunkReader<K, V> last = null;
        for (ChunkReader<K, V> chunk : chunks) {
            if (chunk.entry().partition().equals(located.partition()) && !isStale(chunk)) {
                last = chunk;
            }
        }
        if (last == null) {
            cursor.located(located.offset(), located.topicId());
        } else {
            last.then(located);
        }
    }

    /**
     * The records that are there, at most the maximum of one poll.
     *
     * @throws ThalwegException if there are none and a partition cannot go on
     */
    ConsumerRecords<K, V> read() {
        prepare();
        if (hasFailure) {
            throwLostPosition();
        }
        try {
            return readChunks();
        } finally {
            heldBack.forEach(chunks::addFirst);
            heldBack.clear();
            satisfied.clear();
        }
    }

    /** A lost position does not wait for an empty poll, which a consumer that is behind may never have. */
    private void throwLostPosition() {
        hasFailure = false;
        for (Cursor cursor : cursors.values()) {
            ThalwegException failure = cursor.failure();
            if (failure != null && failure.reason() == ErrorReason.OFFSET_OUT_OF_RANGE) {
                hasFailure = true;
                if (chunks.stream().noneMatch(chunk -> chunk.entry().partition().equals(cursor.partition()))) {
                    throwFailure(cursor);
                }
            }
        }
    }

    private ConsumerRecords<K, V> readChunks() {
        Map<TopicPartition, List<ConsumerRecord<K, V>>> found = new LinkedHashMap<>();
        int left = settings.fetch().maxPollRecords();
        ThalwegException failure = null;
        while (left > 0 && failure == null && !chunks.isEmpty()) {
            ChunkReader<K, V> chunk = chunks.peek();
            if (isStale(chunk)) {
                drop();
                continue;
            }
            List<ConsumerRecord<K, V>> into =
                    found.computeIfAbsent(chunk.entry().partition(), partition -> new ArrayList<>());
            int before = into.size();
            int wanted = Math.min(left, demandOf(chunk.entry().partition()) - before);
            if (wanted <= 0) {
                satisfied.add(chunk.entry().partition());
                heldBack.push(chunks.remove());
                continue;
            }
            try {
                if (chunk.readInto(into, before + wanted)) {
                    finish(chunk);
                }
            } catch (ThalwegException e) {
                failure = e;
            } catch (Throwable e) {
                giveBack(found);
                throw e;
            }
            left -= into.size() - before;
        }
        found.values().removeIf(List::isEmpty);
        if (found.isEmpty()) {
            throwFailure(failure);
            cursors.values().forEach(this::throwFailure);
        }
        found.forEach((partition, records) -> session.meters(partition.topic()).returned(records.size()));
        return new ConsumerRecords<>(found);
    }

    /** Demand may grow during a read, but no chunk may pass one of its partition that is held back. */
    private int demandOf(TopicPartition partition) {
        return satisfied.contains(partition)
                ? 0
                : demand.of(partition, cursor(partition).topicId());
    }

    private void finish(ChunkReader<K, V> chunk) {
        drop();
        FetchEntry.Located next = chunk.then();
        if (next != null) {
            cursor(next.partition()).located(next.offset(), next.topicId());
        }
    }

    /** These records will not reach the application, so the next poll reads them again. */
    private void giveBack(Map<TopicPartition, List<ConsumerRecord<K, V>>> found) {
        found.forEach((partition, records) -> {
            if (!records.isEmpty()) {
                seek(partition, offsetRead(partition, records.get(0).offset()));
            }
        });
    }

    /** A corrupt batch is fetched again by the next poll; a poison record stays until it is skipped. */
    private void throwFailure(@Nullable ThalwegException failure) {
        if (failure == null) {
            return;
        }
        if (!(failure instanceof RecordDeserializationException)) {
            ChunkReader<K, V> chunk = chunks.peek();
            if (chunk != null) {
                cursor(chunk.entry().partition()).restart();
                drop();
            }
        }
        throw failure;
    }

    /** Throws what ended the fetching of a partition; the next poll tries again. */
    void throwFailure(Cursor cursor) {
        ThalwegException failure = cursor.failure();
        if (failure != null) {
            cursor.restart();
            throw failure;
        }
    }

    private boolean isStale(ChunkReader<K, V> chunk) {
        Cursor cursor = cursors.get(chunk.entry().partition());
        return cursor == null || cursor.generation() != chunk.entry().generation();
    }

    private void drop() {
        ChunkReader<K, V> done = chunks.poll();
        if (done != null) {
            session.consumed(done.entry());
        }
    }

    void close() {
        cursors.clear();
        chunks.clear();
    }
}
