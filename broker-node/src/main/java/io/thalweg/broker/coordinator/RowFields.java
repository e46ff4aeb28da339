package io.thalweg.broker.coordinator;

import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.UUID;

/** The fields of a row's key or value. */
public interface RowFields {
    void writeTo(DataOutputStream out) throws IOException;

    /** @param first the row's kind in a key, or the version in a value */
    static byte[] bytes(int first, RowFields fields) {
        var buffer = new ByteArrayOutputStream(128);
        try (var out = new DataOutputStream(buffer)) {
            out.writeByte(first);
            fields.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return buffer.toByteArray();
    }

    static void writeTopic(DataOutputStream out, TopicId topic) throws IOException {
        out.writeLong(topic.value().getMostSignificantBits());
        out.writeLong(topic.value().getLeastSignificantBits());
    }

    static TopicId readTopic(DataInputStream in) throws IOException {
        return new TopicId(new UUID(in.readLong(), in.readLong()));
    }

    static void writePartition(DataOutputStream out, PartitionId partition) throws IOException {
        writeTopic(out, partition.topic());
        out.writeInt(partition.index());
    }

    static PartitionId readPartition(DataInputStream in) throws IOException {
        return new PartitionId(readTopic(in), in.readInt());
    }
}
