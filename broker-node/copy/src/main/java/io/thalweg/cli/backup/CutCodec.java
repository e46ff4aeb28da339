package io.thalweg.cli.backup;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import io.thalweg.broker.tier.Catalog;
import io.thalweg.cli.copy.GroupSettings;
import io.thalweg.cli.copy.QueueCopy;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.copy.LogName;
import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.model.TopicDefaults;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;
import org.jspecify.annotations.Nullable;

/** A {@link StoredCut} as bytes: a CRC-32C of the remainder, a format number, and the compressed components. Pure. */
final class CutCodec {
    /** Format 2 adds the blocks. Format 3 has the same layout, and requires a reader that knows the coverage. */
    private static final int FORMAT = 3;

    private static final int FORMAT_WITHOUT_BLOCKS = 1;
    private static final String NAME = "[0-9a-f-]+";
    private static final int HEADER_BYTES = 2 * Integer.BYTES;
    private static final Manifest EMPTY = new Manifest(
            "",
            "",
            Instant.EPOCH,
            List.of(),
            Map.of(),
            Map.of(),
            null,
            GroupSettings.NONE,
            List.of(),
            TopicDefaults.NONE);

    private CutCodec() {}

    static byte[] encode(StoredCut cut) {
        CutCoverage coverage = cut.coverage();
        var bytes = new ByteArrayOutputStream();
        bytes.writeBytes(new byte[HEADER_BYTES]);
        var deflater = new Deflater(Deflater.BEST_SPEED);
        try (var compressed = new DeflaterOutputStream(bytes, deflater)) {
            CodedOutputStream out = CodedOutputStream.newInstance(compressed);
            write(cut, out);
            writeBlocks(cut, out);
            if (!coverage.equals(CutCoverage.COMPLETE)) {
                writeCoverage(cut.manifest(), coverage, out);
            }
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } finally {
            deflater.end();
        }
        byte[] content = bytes.toByteArray();
        ByteBuffer.wrap(content).putInt(Integer.BYTES, FORMAT).putInt(0, checksum(content));
        return content;
    }

    private static int checksum(byte[] content) {
        return Piece.checksum(content, Integer.BYTES, content.length - Integer.BYTES);
    }

    private static void write(StoredCut cut, CodedOutputStream out) throws IOException {
        out.writeByteArrayNoTag(ManifestJson.content(withPositions(cut.manifest(), Map.of(), Map.of())));
        out.writeByteArrayNoTag(ImageCodec.headForBackup(cut.catalog().image()));
        Map<String, Integer> numbers = new HashMap<>();
        out.writeInt32NoTag(cut.packs().size());
        for (Pack pack : cut.packs()) {
            numbers.put(pack.name(), numbers.size());
            out.writeStringNoTag(pack.name());
            out.writeInt32NoTag(pack.bytes());
            out.writeInt64NoTag(pack.writtenMillis());
        }
        out.writeInt32NoTag(cut.inherited().size());
        for (String name : cut.inherited()) {
            out.writeStringNoTag(name);
        }
        out.writeInt32NoTag(cut.schemas().size());
        for (Map.Entry<String, Piece> part : cut.schemas().entrySet()) {
            out.writeStringNoTag(part.getKey());
            write(part.getValue(), numbers, out);
        }
        for (Manifest.Log log : cut.manifest().logs()) {
            StoredCut.Tail tail = requireNonNull(cut.tails().get(log.name()));
            out.writeInt32NoTag(tail.pieces().size());
            for (Piece piece : tail.pieces()) {
                write(piece, numbers, out);
            }
            out.writeInt64NoTag(tail.cleanedEnd());
            for (StoredCut.Exclusion range : tail.exclusions()) {
                out.writeInt64NoTag(range.producerId());
                out.writeInt64NoTag(range.number());
            }
        }
        // Each group and queue is a separate document, because the JSON of all may not fit into a broker's heap.
        out.writeInt32NoTag(cut.manifest().groupCount());
        for (var group : cut.manifest().groups().entrySet()) {
            out.writeByteArrayNoTag(ManifestJson.content(withPositions(EMPTY, Map.ofEntries(group), Map.of())));
        }
        for (var queue : cut.manifest().queues().entrySet()) {
            out.writeByteArrayNoTag(ManifestJson.content(withPositions(EMPTY, Map.of(), Map.ofEntries(queue))));
        }
    }

    private static void writeBlocks(StoredCut cut, CodedOutputStream out) throws IOException {
        for (Manifest.Log log : cut.manifest().logs()) {
            out.writeInt32NoTag(cut.runs(log.name()).size());
            for (BlockRun run : cut.runs(log.name())) {
                out.writeStringNoTag(run.name());
                for (BlockRun.Edge edge : List.of(run.first(), run.end())) {
                    out.writeInt32NoTag(edge.number());
                    out.writeInt64NoTag(edge.offset());
                    out.writeInt64NoTag(edge.position());
                }
                out.writeInt64NoTag(run.from());
                out.writeInt64NoTag(run.to());
            }
        }
        for (List<BlockRun.Extent> extents : List.of(cut.extents(), cut.inheritedExtents())) {
            out.writeInt32NoTag(extents.size());
            for (BlockRun.Extent extent : extents) {
                out.writeStringNoTag(extent.name());
                out.writeInt32NoTag(extent.first());
                out.writeInt32NoTag(extent.end());
            }
        }
    }

    private static void writeCoverage(Manifest manifest, CutCoverage coverage, CodedOutputStream out)
            throws IOException {
        for (Manifest.Topic topic : manifest.topics()) {
            out.writeBoolNoTag(coverage.transactional().contains(topic.shape().id()));
            for (Manifest.Log log : topic.logs()) {
                write(coverage.behind().get(log.name()), out);
            }
        }
        write(coverage.positions(), out);
        for (CutCoverage.Retained retained : coverage.retainedCuts()) {
            write(retained.until(), out);
            out.writeStringNoTag(retained.cut().toString());
            out.writeInt64NoTag(retained.enabledMillis());
            out.writeStringNoTag(String.join(",", retained.topics()));
        }
        write((Instant) null, out);
    }

    private static void write(@Nullable Instant time, CodedOutputStream out) throws IOException {
        out.writeSInt64NoTag(time == null ? -1 : time.toEpochMilli());
    }

    private static Manifest withPositions(
            Manifest rest, Map<String, Map<TopicPartition, CommittedOffset>> groups, Map<String, QueueCopy> queues) {
        return new Manifest(
                rest.id(),
                rest.clusterId(),
                rest.began(),
                rest.topics(),
                groups,
                queues,
                rest.access(),
                rest.groupSettings(),
                rest.schemas(),
                rest.topicDefaults());
    }

    private static void write(Piece piece, Map<String, Integer> packs, CodedOutputStream out) throws IOException {
        out.writeInt32NoTag(requireNonNull(packs.get(piece.pack())));
        out.writeInt32NoTag(piece.position());
        out.writeInt32NoTag(piece.length());
        out.writeFixed32NoTag(piece.crc());
        out.writeInt64NoTag(piece.from());
        out.writeInt64NoTag(piece.to());
        out.writeBoolNoTag(piece.clipped());
    }

    static StoredCut decode(byte[] content, String tierId, CutId id) throws IOException {
        ByteBuffer header = ByteBuffer.wrap(content);
        require(content.length >= HEADER_BYTES && header.getInt() == checksum(content), "it fails its checksum");
        int format = header.getInt();
        require(format >= FORMAT_WITHOUT_BLOCKS && format <= FORMAT, "it was written by a newer version of thalweg");
        try (var bytes = new InflaterInputStream(new ByteArrayInputStream(content, HEADER_BYTES, header.remaining()))) {
            CodedInputStream in = CodedInputStream.newInstance(bytes);
            StoredCut cut = read(in, tierId, id);
            cut = format == FORMAT_WITHOUT_BLOCKS ? cut : readBlocks(in, cut);
            return in.isAtEnd() ? cut : readCoverage(in, cut);
        }
    }

    private static StoredCut read(CodedInputStream in, String tierId, CutId id) throws IOException {
        Manifest manifest = ManifestJson.parseWithoutSegments(in.readByteArray());
        require(manifest.id().equals(id.toString()), "it has the content of another cut");
        var catalog = new Catalog(tierId, id.time().toEpochMilli(), ImageCodec.decode(in.readByteArray()));
        List<Pack> packs = new ArrayList<>();
        for (int left = in.readInt32(); left > 0; left--) {
            packs.add(new Pack(in.readString(), in.readInt32(), in.readInt64()));
        }
        require(packs.stream().allMatch(pack -> pack.name().matches(NAME)), "a pack has an invalid name");
        List<String> inherited = new ArrayList<>();
        for (int left = in.readInt32(); left > 0; left--) {
            inherited.add(in.readString());
        }
        Map<String, Piece> schemas = new LinkedHashMap<>();
        for (int left = in.readInt32(); left > 0; left--) {
            schemas.put(in.readString(), piece(in, packs));
        }
        Map<LogName, StoredCut.Tail> tails = new HashMap<>();
        for (Manifest.Log log : manifest.logs()) {
            List<Piece> pieces = new ArrayList<>();
            for (int left = in.readInt32(); left > 0; left--) {
                pieces.add(piece(in, packs));
            }
            long cleanedEnd = in.readInt64();
            List<StoredCut.Exclusion> exclusions = new ArrayList<>();
            for (var range : log.excluded().entrySet()) {
                exclusions.add(
                        new StoredCut.Exclusion(range.getKey(), range.getValue(), in.readInt64(), in.readInt64()));
            }
            tails.put(log.name(), new StoredCut.Tail(pieces, List.of(), cleanedEnd, exclusions));
        }
        Map<String, Map<TopicPartition, CommittedOffset>> groups = new TreeMap<>();
        Map<String, QueueCopy> queues = new TreeMap<>();
        for (int left = in.readInt32(); left > 0; left--) {
            Manifest positions = ManifestJson.parse(in.readByteArray());
            groups.putAll(positions.groups());
            queues.putAll(positions.queues());
        }
        return new StoredCut(
                withPositions(manifest, groups, queues),
                catalog,
                tails,
                schemas,
                packs,
                inherited,
                List.of(),
                List.of(),
                CutCoverage.COMPLETE);
    }

    private static StoredCut readBlocks(CodedInputStream in, StoredCut cut) throws IOException {
        Map<LogName, StoredCut.Tail> tails = new HashMap<>();
        for (Manifest.Log log : cut.manifest().logs()) {
            List<BlockRun> runs = new ArrayList<>();
            for (int left = in.readInt32(); left > 0; left--) {
                runs.add(new BlockRun(in.readString(), edge(in), edge(in), in.readInt64(), in.readInt64()));
            }
            require(runs.stream().allMatch(run -> run.name().matches(NAME)), "a run has an invalid name");
            StoredCut.Tail tail = requireNonNull(cut.tails().get(log.name()));
            tails.put(log.name(), new StoredCut.Tail(tail.pieces(), runs, tail.cleanedEnd(), tail.exclusions()));
        }
        return new StoredCut(
                cut.manifest(),
                cut.catalog(),
                tails,
                cut.schemas(),
                cut.packs(),
                cut.inherited(),
                extents(in),
                extents(in),
                cut.coverage());
    }

    private static StoredCut readCoverage(CodedInputStream in, StoredCut cut) throws IOException {
        Set<UUID> transactional = new HashSet<>();
        Map<LogName, Instant> behind = new HashMap<>();
        for (Manifest.Topic topic : cut.manifest().topics()) {
            if (in.readBool()) {
                transactional.add(topic.shape().id());
            }
            for (Manifest.Log log : topic.logs()) {
                Instant time = time(in);
                if (time != null) {
                    behind.put(log.name(), time);
                }
            }
        }
        Instant positions = time(in);
        List<CutCoverage.Retained> retained = new ArrayList<>();
        for (Instant until = time(in); until != null; until = time(in)) {
            retained.add(new CutCoverage.Retained(
                    CutId.parse(in.readString()).orElseThrow(() -> new IOException("it retains an invalid cut")),
                    until,
                    in.readInt64(),
                    List.of(in.readString().split(","))));
        }
        return new StoredCut(
                cut.manifest(),
                cut.catalog(),
                cut.tails(),
                cut.schemas(),
                cut.packs(),
                cut.inherited(),
                cut.extents(),
                cut.inheritedExtents(),
                new CutCoverage(behind, positions, transactional, retained));
    }

    private static @Nullable Instant time(CodedInputStream in) throws IOException {
        long millis = in.readSInt64();
        return millis < 0 ? null : Instant.ofEpochMilli(millis);
    }

    private static BlockRun.Edge edge(CodedInputStream in) throws IOException {
        return new BlockRun.Edge(in.readInt32(), in.readInt64(), in.readInt64());
    }

    private static List<BlockRun.Extent> extents(CodedInputStream in) throws IOException {
        List<BlockRun.Extent> extents = new ArrayList<>();
        for (int left = in.readInt32(); left > 0; left--) {
            extents.add(new BlockRun.Extent(in.readString(), in.readInt32(), in.readInt32()));
        }
        return extents;
    }

    private static Piece piece(CodedInputStream in, List<Pack> packs) throws IOException {
        int pack = in.readInt32();
        int position = in.readInt32();
        int length = in.readInt32();
        require(pack >= 0 && pack < packs.size() && position >= 0 && length > 0, "a piece is outside the packs");
        return new Piece(
                packs.get(pack).name(),
                position,
                length,
                in.readFixed32(),
                in.readInt64(),
                in.readInt64(),
                in.readBool());
    }

    private static void require(boolean met, String otherwise) throws IOException {
        if (!met) {
            throw new IOException(otherwise);
        }
    }
}
