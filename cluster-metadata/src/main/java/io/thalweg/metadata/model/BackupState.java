package io.thalweg.metadata.model;

/**
 * The state of the continuous backup.
 *
 * @param sinceMillis the cluster time at which it was enabled or disabled
 * @param problem what delays the backup; empty if nothing does
 * @param index the metadata index of the last change
 */
public record BackupState(Mode mode, long sinceMillis, Writer writer, Cut cut, String problem, long index) {

    /** The state of a cluster that has never had a continuous backup. */
    public static final BackupState NONE = new BackupState(Mode.OFF, 0, Writer.NONE, new Cut(0, "", 0, 0), "", 0);

    /** A disabled backup is {@code EXPIRING} until its last object is deleted. */
    public enum Mode {
        OFF,
        ON,
        EXPIRING
    }

    /**
     * The broker that writes the backup, or did so last.
     *
     * @param broker 0 for none
     * @param term the SHA-256 of the secret with which it reads from the brokers; empty once its term has ended
     */
    public record Writer(int broker, String term) {
        public static final Writer NONE = new Writer(0, "");
    }

    /**
     * The newest committed cut.
     *
     * @param name empty if there is no cut
     * @param timeMillis the bucket has everything that was acknowledged before this time
     * @param imageIndex the index of the image whose roots the cut continues
     */
    public record Cut(long sequence, String name, long timeMillis, long imageIndex) {}

    public BackupState withWriter(Writer next, String nextProblem, long changeIndex) {
        return new BackupState(mode, sinceMillis, next, cut, nextProblem, changeIndex);
    }
}
