package io.thalweg.cli.terminal;

import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.TieringState;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Shows the move of a tier and the continuous backup, and waits for them. */
public final class TieringView {

    private static final long POLL_MILLIS = 250;
    private static final int POLLS_PER_NOTE = 40;
    private static final int FIND_SECONDS = 10;

    private TieringView() {}

    /** Empty if the broker does not respond; the caller's main request reports an outage. */
    public static Optional<TieringState> find(Admin admin) {
        return admin.describeTiering()
                .orTimeout(FIND_SECONDS, TimeUnit.SECONDS)
                .handle((state, failure) -> Optional.ofNullable(state))
                .join();
    }

    /** Prints the brokers' warnings every 10 s. */
    public static TieringState await(Admin admin, Terminal terminal, TieringState first, Predicate<TieringState> done)
            throws InterruptedException {
        TieringState state = first;
        for (long polls = 1; !done.test(state); polls++) {
            Thread.sleep(POLL_MILLIS);
            if (polls % POLLS_PER_NOTE == 0) {
                admin.describeStatistics().join().brokers().stream()
                        .flatMap(broker -> broker.tier().stream())
                        .forEach(tier -> tier.warnings().forEach(terminal::note));
            }
            TieringState next = admin.describeTiering().join();
            // Another broker may not know of the change yet.
            state = next.metadataIndex() >= state.metadataIndex() ? next : state;
        }
        return state;
    }

    public static String backup(TieringState state) {
        if (!state.backupEnabled()) {
            return "the continuous backup is off";
        }
        return "the continuous backup to " + state.location()
                + state.backupAge()
                        .map(age -> " has everything but the last " + age.toSeconds() + " s")
                        .orElse(" is making its first copy");
    }

    public static Object json(TieringState state) {
        return Json.object(
                "location",
                state.location(),
                "endpoint",
                state.endpoint(),
                "tierId",
                state.tierId(),
                "movingTo",
                movingTo(state),
                "backup",
                backupJson(state));
    }

    public static @Nullable String movingTo(TieringState state) {
        return state.nextLocation().isEmpty() ? null : name(state.nextLocation(), state.nextEndpoint());
    }

    public static Object backupJson(TieringState state) {
        return Json.object(
                "enabled",
                state.backupEnabled(),
                "writer",
                state.backupWriter() == 0 ? null : state.backupWriter(),
                "time",
                state.backupTime().map(Instant::toString).orElse(null),
                "ageMillis",
                state.backupAge().map(Duration::toMillis).orElse(null));
    }

    public static String name(String location, String endpoint) {
        return location + (endpoint.isEmpty() ? "" : " at " + endpoint);
    }
}
