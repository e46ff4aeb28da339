package io.thalweg.system.chaos.storage;

/**
 * The size of a storage soak. Bytes are counted as in docs/operations/install.md, with the overhead of small batches.
 *
 * @param diskBytes usable size of each broker's file system
 * @param liveBytes the retained bytes at the end
 * @param bytesPerSecond the upper bound of the write rate
 * @param kills how often a broker is killed
 */
public record SoakPlan(
        int brokers,
        long diskBytes,
        long liveBytes,
        long writtenBytes,
        long bytesPerSecond,
        Batches batches,
        int kills) {

    /** Which topics get batches of a single 100-byte record. */
    public enum Batches {
        LARGE,
        /** Only the topic that keeps its records, so the collector must copy every small batch. */
        MIXED,
        SMALL
    }

    /** A plan that retains a share of each disk, and writes a multiple of its size. */
    public static SoakPlan byShare(int brokers, int diskMebibytes, int livePercent, double turnovers, int kills) {
        long disk = mebibytes("soak.disk.mib", diskMebibytes);
        return new SoakPlan(
                Integer.getInteger("soak.brokers", brokers),
                disk,
                disk * Integer.getInteger("soak.live.percent", livePercent) / 100,
                written(disk, turnovers),
                mebibytes("soak.rate.mib", 40),
                Batches.LARGE,
                Integer.getInteger("soak.kills", kills));
    }

    /** A plan whose disks have exactly the size that the manual's formula gives. */
    public static SoakPlan byFormula(int liveMebibytes, int mebibytesPerSecond, Batches batches) {
        long live = mebibytes("soak.live.mib", liveMebibytes);
        long rate = mebibytes("soak.rate.mib", mebibytesPerSecond);
        long disk = live * 100 / 85 + 30 * rate + (1L << 30);
        return new SoakPlan(
                Integer.getInteger("soak.brokers", 3),
                disk,
                live,
                written(disk, 2),
                rate,
                batches,
                Integer.getInteger("soak.kills", 1));
    }

    private static long written(long diskBytes, double turnovers) {
        return (long) ((double) diskBytes
                * Double.parseDouble(System.getProperty("soak.turnovers", Double.toString(turnovers))));
    }

    private static long mebibytes(String property, long defaultValue) {
        return Long.getLong(property, defaultValue) << 20;
    }
}
