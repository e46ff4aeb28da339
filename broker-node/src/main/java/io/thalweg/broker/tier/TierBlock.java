package io.thalweg.broker.tier;

import java.util.BitSet;

/**
 * The index entry of a block: consecutive batches, unchanged, that are read with one request.
 *
 * @param position where the block begins in its segment
 * @param crc the CRC-32C of the block, which unlike the batches' checksums covers offsets, epochs and append times
 * @param records the number of records outside control batches and aborted batches
 * @param aborted one bit for each batch; do not modify
 */
public record TierBlock(
        long baseOffset,
        long nextOffset,
        int position,
        int length,
        int crc,
        long maxCreateMillis,
        long records,
        BitSet aborted) {

    /** Whether a batch belongs to an aborted transaction. The block's first batch has the number 0. */
    public boolean isAborted(int batchNumber) {
        return aborted.get(batchNumber);
    }
}
