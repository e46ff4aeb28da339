package io.thalweg.client.api.admin;

/**
 * A position resolved to an offset.
 *
 * @param offset the offset
 * @param timestamp the create time of the record at the offset in milliseconds since the epoch, or -1 for the start or
 *     end of the log
 * @param logStart the offset of the oldest retained record
 * @param highWatermark the offset below which all records are committed and readable
 * @param logEnd the offset of the next record to be appended
 */
public record ListedOffset(long offset, long timestamp, long logStart, long highWatermark, long logEnd) {}
