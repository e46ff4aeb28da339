package io.thalweg.cli.console.scan;

import com.google.protobuf.ByteString;
import io.thalweg.client.api.Header;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.internal.batching.BatchSeed;
import io.thalweg.client.internal.batching.FetchedBatch;
import io.thalweg.client.internal.batching.RecordCursor;
import io.thalweg.proto.console.FoundRecord;
import io.thalweg.proto.console.ScanRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.UUID;

/** Finds records in one batch. A small batch may unpack to very much, so all that is kept of it has a bound. */
final class BatchScan {
    static final int MOST_UNPACKED_BYTES = 16 << 20;
    private static final int PREVIEW_BYTES = 2 << 10;
    private static final int BULK_BYTES = 64 << 10;
    private static final int STEP_BYTES = 1 << 20;
    private static final int PIECE_BYTES = 512 << 10;
    private static final int MOST_HEADERS = 1_000;
    /** What a header costs in an answer beside its name and value. */
    private static final int HEADER_BYTES = 32;

    private final ScanRequest request;
    private final RecordFilter filter;
    private final UUID topicId;
    private final int partBytes;
    /** What the response can still take. The last record may exceed it. */
    private long bytesLeft = STEP_BYTES;

    BatchScan(ScanRequest request, RecordFilter filter) {
        if (request.getTopicId().size() != 2 * Long.BYTES || request.getValueFrom() < 0) {
            throw new IllegalArgumentException("the topic ID or the position in the value is malformed");
        }
        ByteBuffer id = request.getTopicId().asReadOnlyByteBuffer();
        this.request = request;
        this.filter = filter;
        this.topicId = new UUID(id.getLong(), id.getLong());
        this.partBytes = request.hasValueFrom() ? PIECE_BYTES : request.getBulk() ? BULK_BYTES : PREVIEW_BYTES;
    }

    boolean isFull() {
        return bytesLeft <= 0;
    }

    /**
     * The first {@code most} records between the offsets that the filter takes, in the order of the search; fewer if
     * the response {@linkplain #isFull fills up}.
     */
    List<FoundRecord> find(FetchedBatch batch, TopicPartition partition, long from, long toExclusive, int most)
            throws IOException {
        RecordCursor cursor =
                batch.records(new BatchSeed(topicId, partition.partition()), partition, MOST_UNPACKED_BYTES);
        cursor.keepHeaders(MOST_HEADERS, PIECE_BYTES);
        boolean backwards = request.getNewestFirst();
        long first = backwards && filter.takesAll() ? Math.max(from, toExclusive - most) : from;
        Deque<FoundRecord> found = new ArrayDeque<>();
        for (long offset = batch.baseOffset();
                offset < toExclusive && (backwards || (found.size() < most && !isFull())) && cursor.next();
                offset++) {
            if (offset >= first && filter.takes(cursor)) {
                found.add(shown(cursor)
                        .setPartition(partition.partition())
                        .setOffset(offset)
                        .setAppendMillis(batch.appendTime())
                        .build());
                bytesLeft -= found.getLast().getSerializedSize();
                // Backwards, the last records of the batch come first, and displace earlier ones.
                while (found.size() > most
                        || (backwards && bytesLeft + found.getFirst().getSerializedSize() <= 0)) {
                    bytesLeft += found.removeFirst().getSerializedSize();
                }
            }
        }
        List<FoundRecord> ordered = new ArrayList<>(found);
        if (backwards) {
            Collections.reverse(ordered);
        }
        return ordered;
    }

    private FoundRecord.Builder shown(RecordCursor cursor) {
        FoundRecord.Builder record =
                FoundRecord.newBuilder().setCreateMillis(cursor.createTime()).setHeaderCount(cursor.headerCount());
        ByteBuffer key = cursor.key();
        if (key != null) {
            record.setKeySize(key.remaining()).setKey(part(key, 0));
        }
        ByteBuffer value = cursor.value();
        if (value != null) {
            record.setValueSize(value.remaining()).setValue(part(value, request.getValueFrom()));
        }
        int room = partBytes;
        for (Header header : cursor.headers()) {
            room -= HEADER_BYTES + header.name().length() + header.value().length;
            if (room < 0) {
                break;
            }
            record.addHeadersBuilder().setName(header.name()).setValue(ByteString.copyFrom(header.value()));
        }
        return record;
    }

    private ByteString part(ByteBuffer bytes, int from) {
        bytes.position(bytes.position() + Math.min(from, bytes.remaining()));
        return ByteString.copyFrom(bytes, Math.min(partBytes, bytes.remaining()));
    }
}
