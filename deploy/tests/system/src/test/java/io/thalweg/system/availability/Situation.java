package io.thalweg.system.availability;

import io.thalweg.system.chaos.nemesis.Sickness;

/** What {@link SickCommand} measures, in the order of the table. */
enum Situation {
    HUNG_DISK("hung disk", Sickness.HUNG_DISK),
    HUNG_METADATA_LEADER("hung disk, metadata leader", Sickness.HUNG_DISK),
    SILENCE("SIGSTOP", Sickness.SILENCE),
    SILENT_METADATA_LEADER("SIGSTOP, metadata leader", Sickness.SILENCE),
    LOSSY_LINK("20% loss on one link", Sickness.LOSSY_LINK),
    PAUSES("repeated pauses", Sickness.REPEATED_PAUSES),
    STALLS("repeated disk stalls", Sickness.STALLING_DISK),
    ALL_DISKS_SLOW("all disks slow", Sickness.SLOW_SYNCS),
    /** Ends with the crash of a second broker. */
    SLOW_SYNCS("300 ms syncs", Sickness.SLOW_SYNCS);

    private final String title;
    private final Sickness sickness;

    Situation(String title, Sickness sickness) {
        this.title = title;
        this.sickness = sickness;
    }

    String title() {
        return title;
    }

    Sickness sickness() {
        return sickness;
    }

    boolean hitsMetadataLeader() {
        return this == HUNG_METADATA_LEADER || this == SILENT_METADATA_LEADER;
    }
}
