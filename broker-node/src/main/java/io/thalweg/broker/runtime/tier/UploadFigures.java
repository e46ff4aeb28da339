package io.thalweg.broker.runtime.tier;

/**
 * The state of the uploads of the partitions that a broker leads.
 *
 * @param backlogBytes records that are to be uploaded, including those that do not fill a segment yet
 * @param failingMillis the longest time for which a partition's changes have failed or hung; 0 if none has
 * @param lastError the newest error of that partition; empty if none fails
 */
public record UploadFigures(long backlogBytes, long failingMillis, String lastError) {

    public static final UploadFigures NONE = new UploadFigures(0, 0, "");
}
