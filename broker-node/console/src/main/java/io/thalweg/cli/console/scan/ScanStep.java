package io.thalweg.cli.console.scan;

import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.batching.FetchedBatch;
import io.thalweg.proto.console.FoundRecord;
import io.thalweg.proto.console.OffsetRange;
import io.thalweg.proto.console.ScanRequest;
import io.thalweg.proto.console.ScanResponse;
import io.thalweg.proto.console.ScannedRange;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * One step of a search: a fetch from each range, until the step has used its time or found enough. What is left of the
 * ranges goes back to the browser, which asks for the next step if the user still waits. Used once.
 *
 * <p>A log is read forwards only. To go backwards, a step fetches from {@code span} offsets before the end of a range.
 * If that does not reach the end, the next step tries with a smaller span; if it does easily, with a larger.
 *
 * <p>A search for keys fetches only the batches that the topic's key index names. Without a usable index, it scans.
 */
public final class ScanStep {
    private static final long STEP_NANOS = 250_000_000;
    private static final int FETCH_BYTES = 1 << 20;
    private static final int SMALL_RECORD_BYTES = 512;
    private static final int MAX_RECORDS = 250;
    private static final int MAX_BULK_RECORDS = 2_000;
    private static final int MOST_RANGES = 256;
    private static final int FIRST_SPAN_OF_SEARCH = 1_000;
    /** A compacted partition can have a hole of hundreds of billions of offsets, where a recovery left its gap. */
    private static final int LONGEST_SPAN = Integer.MAX_VALUE;

    private final ScanRequest request;
    private final TopicLog log;
    private final LongSupplier nanos;
    private final long begunNanos;
    private final RecordFilter filter;
    private final BatchScan batches;
    private final KeyLookup index;
    private int room;

    public ScanStep(ScanRequest request, TopicLog log, LongSupplier nanos) {
        if (request.getLimit() < 1
                || request.getRangesList().stream().anyMatch(range -> range.getFrom() < 0 || range.getSpan() < 0)) {
            throw new IllegalArgumentException("the limit must be positive, and offsets must not be negative");
        }
        this.request = request;
        this.log = log;
        this.nanos = nanos;
        this.begunNanos = nanos.getAsLong();
        this.filter = new RecordFilter(request);
        this.batches = new BatchScan(request, filter);
        this.index = new KeyLookup(request, log);
        this.room = request.hasValueFrom() ? 1 : maxRecords();
    }

    private int maxRecords() {
        return request.getBulk() ? MAX_BULK_RECORDS : MAX_RECORDS;
    }

    public ScanResponse run() {
        ScanResponse.Builder answer = ScanResponse.newBuilder();
        for (OffsetRange range : request.getRangesList()) {
            scan(answer.addRangesBuilder().setRest(range));
            if (isOver() || answer.getRangesCount() == MOST_RANGES) {
                break;
            }
        }
        return answer.build();
    }

    private boolean isOver() {
        return room <= 0 || batches.isFull() || nanos.getAsLong() - begunNanos > STEP_NANOS;
    }

    private void scan(ScannedRange.Builder result) {
        OffsetRange.Builder rest = result.getRestBuilder();
        if (rest.getSpan() == 0) {
            begin(rest);
        }
        if (rest.getFrom() >= rest.getTo()) {
            return;
        }
        var partition = new TopicPartition(request.getTopic(), rest.getPartition());
        KeyLookup.Hits hits = index.find(rest);
        if (hits != null) {
            takeHits(hits, partition, result);
            return;
        }
        if (request.getKeysCount() > 0) {
            rest.setWithoutIndex(true);
        }
        for (FetchedBatch batch : fetch(partition, result)) {
            take(batch, partition, result);
            if (isOver() || result.getRecordsCount() >= request.getLimit()) {
                break;
            }
        }
    }

    private void takeHits(KeyLookup.Hits hits, TopicPartition partition, ScannedRange.Builder result) {
        OffsetRange.Builder rest = result.getRestBuilder();
        for (long offset : hits.offsets()) {
            if (offset < rest.getFrom() || offset >= rest.getTo()) {
                continue;
            }
            byte[] data = read(result, offset, 1);
            if (data.length == 0) {
                return;
            }
            FetchedBatch batch = FetchedBatch.at(data, 0, data.length, partition);
            // Otherwise compaction has removed the record since the lookup.
            if (batch.baseOffset() <= offset) {
                take(batch, partition, result);
                if (isOver() || result.getRecordsCount() >= request.getLimit()) {
                    return;
                }
            }
        }
        if (request.getNewestFirst()) {
            rest.setTo(Math.min(rest.getTo(), hits.from()));
        } else {
            rest.setFrom(Math.max(rest.getFrom(), hits.to()));
        }
    }

    private void begin(OffsetRange.Builder range) {
        range.setSpan(filter.takesAll() ? Math.min(request.getLimit(), maxRecords()) + 1 : FIRST_SPAN_OF_SEARCH);
        // Timestamps need not be in order, so only the earliest time narrows the range.
        if (request.hasSinceMillis()) {
            Position since = Position.time(Instant.ofEpochMilli(request.getSinceMillis()));
            range.setFrom(Math.max(range.getFrom(), log.offsetOf(range.getPartition(), since)));
        }
    }

    /** The next batches of the range in the order of the search, without a gap to what was scanned; perhaps none. */
    private List<FetchedBatch> fetch(TopicPartition partition, ScannedRange.Builder result) {
        OffsetRange.Builder rest = result.getRestBuilder();
        long start =
                request.getNewestFirst() ? Math.max(rest.getFrom(), rest.getTo() - rest.getSpan()) : rest.getFrom();
        byte[] data = readFrom(start, partition, result);
        List<FetchedBatch> fetched = new ArrayList<>();
        long reached = start;
        int used = 0;
        while (used < data.length && reached < rest.getTo()) {
            FetchedBatch batch = FetchedBatch.at(data, used, data.length, partition);
            if (batch.baseOffset() < rest.getTo()) {
                fetched.add(batch);
            }
            used += batch.length();
            reached = batch.nextOffset();
        }
        if (fetched.isEmpty() && used > 0) {
            passHole(rest, start);
        }
        if (!request.getNewestFirst() || fetched.isEmpty()) {
            return fetched;
        }
        if (reached < rest.getTo()) {
            rest.setSpan((int) Math.max(1, (rest.getTo() - start) / 2));
            return new ArrayList<>();
        }
        if (used < FETCH_BYTES / 2
                && !(filter.takesAll() && recordsIn(fetched, start, rest.getTo()) >= request.getLimit())) {
            rest.setSpan((int) Math.min(LONGEST_SPAN, 2L * rest.getSpan()));
        }
        Collections.reverse(fetched);
        return fetched;
    }

    /** Without a filter, the limit often needs a small part of a full fetch, so that is tried first. */
    private byte[] readFrom(long start, TopicPartition partition, ScannedRange.Builder result) {
        long to = result.getRest().getTo();
        if (to - start == 1) {
            return read(result, start, 1);
        }
        long offsets = request.getNewestFirst() ? to - start : Math.min(to - start, request.getLimit());
        if (filter.takesAll() && offsets < FETCH_BYTES / SMALL_RECORD_BYTES) {
            byte[] data = read(result, start, (int) offsets * SMALL_RECORD_BYTES);
            if (data.length == 0 || endOf(data, partition) >= start + offsets) {
                return data;
            }
        }
        return read(result, start, FETCH_BYTES);
    }

    private static long endOf(byte[] data, TopicPartition partition) {
        long end = 0;
        for (int used = 0; used < data.length; ) {
            FetchedBatch batch = FetchedBatch.at(data, used, data.length, partition);
            used += batch.length();
            end = batch.nextOffset();
        }
        return end;
    }

    private static long recordsIn(List<FetchedBatch> batches, long from, long to) {
        return batches.stream()
                .filter(batch -> !batch.isControl())
                .mapToLong(batch -> Math.min(to, batch.nextOffset()) - Math.max(from, batch.baseOffset()))
                .sum();
    }

    /** Compaction has left nothing from that offset to the end of the range. */
    private void passHole(OffsetRange.Builder rest, long start) {
        if (request.getNewestFirst()) {
            rest.setTo(start).setSpan((int) Math.min(LONGEST_SPAN, 2L * rest.getSpan()));
        } else {
            rest.setFrom(rest.getTo());
        }
    }

    /** Retention may overtake a search. */
    private byte[] read(ScannedRange.Builder result, long start, int maxBytes) {
        OffsetRange.Builder rest = result.getRestBuilder();
        try {
            return log.fetch(rest.getPartition(), start, maxBytes);
        } catch (ThalwegException e) {
            long logStart = e.reason() == ErrorReason.OFFSET_OUT_OF_RANGE
                    ? log.offsetOf(rest.getPartition(), Position.earliest())
                    : start;
            if (logStart <= start) {
                throw e;
            }
            result.addSkipped(
                    "retention has deleted the offsets below " + logStart + " of partition " + rest.getPartition());
            rest.setFrom(logStart);
            return new byte[0];
        }
    }

    private void take(FetchedBatch batch, TopicPartition partition, ScannedRange.Builder result) {
        OffsetRange.Builder rest = result.getRestBuilder();
        long from = Math.max(rest.getFrom(), batch.baseOffset());
        long to = Math.min(rest.getTo(), batch.nextOffset());
        int most = Math.min(room, request.getLimit() - result.getRecordsCount());
        try {
            if (!batch.isControl()) {
                List<FoundRecord> found = batches.find(batch, partition, from, to, most);
                if (found.size() == most || batches.isFull()) {
                    long last = found.get(found.size() - 1).getOffset();
                    from = request.getNewestFirst() ? last : from;
                    to = request.getNewestFirst() ? to : last + 1;
                }
                room -= found.size();
                result.addAllRecords(found).setScanned(result.getScanned() + (int) (to - from));
            }
        } catch (IOException | ThalwegException e) {
            room--;
            Throwable cause = e.getCause() == null ? e : e.getCause();
            result.addSkipped("offsets " + from + " to " + (to - 1) + " of partition " + partition.partition()
                    + " cannot be shown here (" + cause.getMessage() + "); try `thalweg consume`");
        }
        result.setReachedMillis(batch.appendTime());
        if (request.getNewestFirst()) {
            rest.setTo(from);
        } else {
            rest.setFrom(to);
        }
    }
}
