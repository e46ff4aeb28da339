package io.thalweg.cli.mirror.staging;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.thalweg.cli.copy.Checkpoint;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.LogCut;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.cli.copy.ReaderPositions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.client.api.copy.QueueState;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * The value of the {@link CutRegister}, and its encoding: a version and the fields in their order, compressed. Pure.
 *
 * @param sealed whether a promotion has begun, after which no mirror may change the state
 * @param cuts no two of them have the same topic
 */
public record StandbyState(boolean sealed, List<StoredCut> cuts) {
    static final StandbyState EMPTY = new StandbyState(false, List.of());

    private static final int VERSION = 1;

    private interface Writer<T> {
        void write(T value) throws IOException;
    }

    private interface Reader<T> {
        T read() throws IOException;
    }

    byte[] encode() {
        var bytes = new ByteArrayOutputStream();
        try (var out = new DataOutputStream(new BufferedOutputStream(new GZIPOutputStream(bytes)))) {
            out.writeInt(VERSION);
            out.writeBoolean(sealed);
            writeList(out, cuts, cut -> writeCut(out, cut));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static StandbyState decode(byte[] bytes) {
        try (var in =
                new DataInputStream(new BufferedInputStream(new GZIPInputStream(new ByteArrayInputStream(bytes))))) {
            if (in.readInt() != VERSION) {
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "FEATURE_LEVEL_UNSUPPORTED",
                        "the target's last cut was written by a newer version of thalweg",
                        "run this command with that version");
            }
            return new StandbyState(in.readBoolean(), readList(in, () -> readCut(in)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void writeCut(DataOutputStream out, StoredCut cut) throws IOException {
        out.writeUTF(cut.id().toString());
        out.writeUTF(cut.state().name());
        out.writeLong(cut.timeMillis());
        out.writeBoolean(cut.whole());
        writeList(out, cut.logs(), log -> {
            writePartition(out, log.name().partition());
            out.writeUTF(log.name().topicId().toString());
            out.writeLong(log.content().end());
            writeMap(out, log.content().excluded(), out::writeLong, out::writeLong);
            writeOffset(out, log.checkpoint().position());
        });
        Writer<TopicPartition> partitions = partition -> writePartition(out, partition);
        writeMap(
                out,
                cut.positions().groups(),
                out::writeUTF,
                offsets -> writeMap(out, offsets, partitions, offset -> writeOffset(out, offset)));
        writeMap(out, cut.positions().queues(), out::writeUTF, queue -> {
            writeMap(out, queue.settings(), out::writeUTF, out::writeUTF);
            writeMap(out, queue.startOffsets(), partitions, out::writeLong);
            writeMap(out, queue.states(), partitions, state -> {
                out.writeLong(state.startOffset());
                out.writeLong(state.readPosition());
                out.writeLong(state.epoch());
                byte[] encoded = state.encoded().getBytes(UTF_8);
                out.writeInt(encoded.length);
                out.write(encoded);
            });
        });
    }

    private static StoredCut readCut(DataInputStream in) throws IOException {
        Reader<TopicPartition> partitions = () -> new TopicPartition(in.readUTF(), in.readInt());
        Reader<CommittedOffset> offsets = () -> new CommittedOffset(in.readLong(), in.readLong(), in.readUTF());
        Reader<StoredCut.Log> logs = () -> new StoredCut.Log(
                new LogName(partitions.read(), UUID.fromString(in.readUTF())),
                new LogCut(in.readLong(), readMap(in, in::readLong, in::readLong)),
                requireNonNull(Checkpoint.of(offsets.read())));
        Reader<QueueState> states = () -> new QueueState(
                in.readLong(), in.readLong(), in.readLong(), new String(in.readNBytes(in.readInt()), UTF_8));
        Reader<QueueCopy> queues = () -> new QueueCopy(
                readMap(in, in::readUTF, in::readUTF),
                readMap(in, partitions, in::readLong),
                readMap(in, partitions, states));
        return new StoredCut(
                UUID.fromString(in.readUTF()),
                StoredCut.State.valueOf(in.readUTF()),
                in.readLong(),
                in.readBoolean(),
                readList(in, logs),
                new ReaderPositions(
                        readMap(in, in::readUTF, () -> readMap(in, partitions, offsets)),
                        readMap(in, in::readUTF, queues),
                        GroupSettings.NONE));
    }

    private static void writePartition(DataOutputStream out, TopicPartition partition) throws IOException {
        out.writeUTF(partition.topic());
        out.writeInt(partition.partition());
    }

    private static void writeOffset(DataOutputStream out, CommittedOffset offset) throws IOException {
        out.writeLong(offset.offset());
        out.writeLong(offset.leaderEpoch());
        out.writeUTF(offset.metadata());
    }

    private static <T> void writeList(DataOutputStream out, Collection<T> items, Writer<T> writer) throws IOException {
        out.writeInt(items.size());
        for (T item : items) {
            writer.write(item);
        }
    }

    private static <T> List<T> readList(DataInputStream in, Reader<T> reader) throws IOException {
        List<T> items = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            items.add(reader.read());
        }
        return items;
    }

    private static <K, V> void writeMap(DataOutputStream out, Map<K, V> map, Writer<K> keys, Writer<V> values)
            throws IOException {
        writeList(out, map.entrySet(), entry -> {
            keys.write(entry.getKey());
            values.write(entry.getValue());
        });
    }

    private static <K extends Comparable<K>, V> NavigableMap<K, V> readMap(
            DataInputStream in, Reader<K> keys, Reader<V> values) throws IOException {
        NavigableMap<K, V> map = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            map.put(keys.read(), values.read());
        }
        return map;
    }
}
