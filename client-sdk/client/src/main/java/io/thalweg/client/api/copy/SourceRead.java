package io.thalweg.client.api.copy;

import java.util.List;

/**
 * The result of {@link StoredLogs#readSource}.
 *
 * @param batches in the order of their offsets
 * @param compactedEnd if the read began in the compacted part of the log, the end of that part; otherwise 0. Compaction
 *     removes superseded records and the transactions of the others, so such a read is consistent only with a cut whose
 *     {@link ClusterCut.Log#stable} is at least this offset. That holds for every cut that is requested after the read
 */
public record SourceRead(List<SourceBatch> batches, long compactedEnd) {}
