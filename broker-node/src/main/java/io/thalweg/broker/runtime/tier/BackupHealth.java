package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.tier.BackupWriter;
import io.thalweg.metadata.model.BackupState;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How much a loss of the cluster would lose at a wall clock time. Every broker knows that from its image. */
public record BackupHealth(BackupState backup, long nowMillis) {

    private static final long MAX_AGE_MILLIS = 60_000;

    /** Begins a problem that does not delay the backup yet. */
    static final String NEAR_LIMIT = "the continuous backup is near a limit: ";

    /** The third number is the time of the cut. */
    private static final Pattern CUT_NAME = Pattern.compile("\\d+-\\d+-(\\d{1,18})-.*");

    public boolean enabled() {
        return backup.mode() == BackupState.Mode.ON;
    }

    /** Whether the writer has found that objects of the newest cut are missing. */
    public boolean damaged() {
        return enabled() && backup.problem().startsWith(BackupWriter.DAMAGED);
    }

    private boolean partial() {
        return enabled() && backup.problem().startsWith(BackupWriter.PARTIAL);
    }

    /** The age of the newest cut, even if it is partial. Otherwise as {@link #ageMillis}. */
    public long cutAgeMillis() {
        Matcher name = CUT_NAME.matcher(backup.cut().name());
        return enabled() && name.matches() ? Math.abs(nowMillis - Long.parseLong(name.group(1))) : ageMillis();
    }

    /**
     * The age of the partition that is furthest behind or, if one was never copied, the time since the backup was
     * enabled. 0 while it is off.
     */
    public long ageMillis() {
        long since = backup.cut().name().isEmpty() || backup.cut().timeMillis() == 0
                ? backup.sinceMillis()
                : backup.cut().timeMillis();
        // A time in the future comes from a wrong clock, which must not hide a stalled backup.
        return enabled() ? Math.abs(nowMillis - since) : 0;
    }

    public Optional<String> warning() {
        String cause = backup.problem().isEmpty() ? "" : "; " + backup.problem();
        if (enabled() && backup.cut().name().isEmpty()) {
            return Optional.of("the continuous backup cannot be restored until its first copy is complete" + cause);
        }
        if ((damaged() || partial()) && cutAgeMillis() <= MAX_AGE_MILLIS) {
            return Optional.of(backup.problem());
        }
        if (ageMillis() > MAX_AGE_MILLIS) {
            String writer = backup.writer().term().isEmpty()
                    ? "; no broker writes it, so check the other warnings"
                    : "; check the log and the load of broker "
                            + backup.writer().broker();
            return Optional.of("the continuous backup lacks the last " + ageMillis() / 1_000
                    + " s, and deletions in the bucket wait for it" + (cause.isEmpty() ? writer : cause));
        }
        if (backup.problem().startsWith(NEAR_LIMIT) || backup.problem().startsWith(BackupWriter.RETAINING)) {
            return Optional.of(backup.problem());
        }
        return cause.isEmpty() ? Optional.empty() : Optional.of("the continuous backup is retrying" + cause);
    }
}
