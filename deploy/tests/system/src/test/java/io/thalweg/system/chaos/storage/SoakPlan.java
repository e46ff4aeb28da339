package io.thalweg.system.chaos.storage;

/**
 * The size of a storage soak.
 *
 * @param diskMebibytes size of each broker's file system
 * @param livePercent share of it that the retained records take at the end
 * @param turnovers how many times the size of a disk is written
 * @param kills how often a broker is killed
 */
public record SoakPlan(int diskMebibytes, int livePercent, int turnovers, int kills) {

    /** This plan, with the values that the system properties {@code soak.*} replace. */
    public SoakPlan withSystemProperties() {
        return new SoakPlan(
                Integer.getInteger("soak.disk.mib", diskMebibytes),
                Integer.getInteger("soak.live.percent", livePercent),
                Integer.getInteger("soak.turnovers", turnovers),
                Integer.getInteger("soak.kills", kills));
    }

    public long diskBytes() {
        return (long) diskMebibytes << 20;
    }

    public long liveBytes() {
        return diskBytes() * livePercent / 100;
    }

    public long writtenBytes() {
        return diskBytes() * turnovers;
    }
}
