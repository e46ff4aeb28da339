package io.thalweg.broker.rpc.queue.leader;

import com.google.protobuf.ByteString;
import io.thalweg.broker.share.ScheduledRecords;
import io.thalweg.proto.v1.PeerQueueResponse;
import java.nio.ByteBuffer;

/** Converts pages of scheduled records to and from their peer messages. Pure. */
final class ScheduledMessages {
    private ScheduledMessages() {}

    static PeerQueueResponse.Scheduled encode(ScheduledRecords page) {
        var message = PeerQueueResponse.Scheduled.newBuilder().setNextOffset(page.nextOffset());
        for (ScheduledRecords.Entry record : page.records()) {
            var entry = message.addRecordsBuilder().setOffset(record.offset()).setDueMillis(record.dueMillis());
            ByteBuffer key = record.key();
            if (key != null) {
                entry.setKey(ByteString.copyFrom(key.duplicate()));
            }
        }
        return message.build();
    }

    static ScheduledRecords decode(PeerQueueResponse.Scheduled message) {
        return new ScheduledRecords(
                message.getRecordsList().stream()
                        .map(entry -> new ScheduledRecords.Entry(
                                entry.getOffset(),
                                entry.getDueMillis(),
                                entry.hasKey() ? entry.getKey().asReadOnlyByteBuffer() : null))
                        .toList(),
                message.getNextOffset());
    }
}
