package io.thalweg.broker.rpc.cut;

import io.thalweg.broker.group.CommittedOffset;
import io.thalweg.broker.group.PartitionOrder;
import io.thalweg.broker.runtime.group.CutMarks;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.proto.v1.CutOffset;
import io.thalweg.proto.v1.CutOffsetPage;
import io.thalweg.proto.v1.ListCutOffsetsRequest;
import io.thalweg.proto.v1.OffsetCommit;
import java.util.Collection;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Divides the offsets of a cut into pages of bounded size. Pure. */
final class OffsetPages {
    /** A page ends with the entry that reaches this size. */
    static final int PAGE_BYTES = 512 << 10;

    private static final Comparator<CutOffset> ORDER = Comparator.comparing(CutOffset::getGroup)
            .thenComparing(OffsetPages::partition, PartitionOrder.BY_TOPIC_AND_INDEX);

    private OffsetPages() {}

    /** Returns one broker's page. */
    static CutOffsetPage of(Collection<CutMarks.Report> marks, ListCutOffsetsRequest request) {
        SortedMap<String, SortedMap<PartitionId, CommittedOffset>> groups = new TreeMap<>();
        marks.forEach(mark ->
                mark.offsets().after(mark.commits()).forEach((group, offsets) -> groups.put(group.value(), offsets)));
        Set<TopicId> topics = CutMessages.topics(request.getTopicIdsList());
        return page(
                groups.tailMap(request.getAfter().getGroup()).entrySet().stream()
                        .flatMap(group -> group.getValue().entrySet().stream()
                                .filter(entry -> entry.getValue().isPosition()
                                        && topics.contains(entry.getKey().topic()))
                                .map(entry -> entry(group.getKey(), entry.getKey(), entry.getValue())))
                        .filter(entry -> !request.hasAfter() || ORDER.compare(entry, request.getAfter()) > 0),
                false);
    }

    /** Merges the pages of all brokers, up to the entry to which all of them are complete. */
    static CutOffsetPage merge(List<CutOffsetPage> pages) {
        Optional<CutOffset> end = pages.stream()
                .filter(CutOffsetPage::getMore)
                .map(OffsetPages::last)
                .min(ORDER);
        return page(
                pages.stream()
                        .flatMap(page -> page.getOffsetsList().stream())
                        .filter(entry -> end.isEmpty() || ORDER.compare(entry, end.get()) <= 0)
                        .sorted(ORDER),
                end.isPresent());
    }

    static CutOffset last(CutOffsetPage page) {
        return page.getOffsets(page.getOffsetsCount() - 1);
    }

    private static CutOffsetPage page(Stream<CutOffset> sorted, boolean more) {
        CutOffsetPage.Builder page = CutOffsetPage.newBuilder();
        Iterator<CutOffset> entries = sorted.iterator();
        int bytes = 0;
        while (bytes < PAGE_BYTES && entries.hasNext()) {
            CutOffset entry = entries.next();
            page.addOffsets(entry);
            bytes += entry.getSerializedSize();
        }
        return page.setMore(more || entries.hasNext()).build();
    }

    private static CutOffset entry(String group, PartitionId partition, CommittedOffset offset) {
        return CutOffset.newBuilder()
                .setGroup(group)
                .setOffset(OffsetCommit.newBuilder()
                        .setTopicId(CutMessages.bytes(partition.topic()))
                        .setPartition(partition.index())
                        .setOffset(offset.offset())
                        .setLeaderEpoch(offset.leaderEpoch())
                        .setMetadata(offset.metadata()))
                .build();
    }

    private static PartitionId partition(CutOffset entry) {
        return new PartitionId(
                CutMessages.topic(entry.getOffset().getTopicId()),
                entry.getOffset().getPartition());
    }
}
