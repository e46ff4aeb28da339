package io.thalweg.cli.mirror.standby;

import io.thalweg.cli.copy.AccessSync;
import io.thalweg.cli.copy.SourceCluster;
import io.thalweg.cli.copy.TargetAccess;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.copy.ExportedAccess;
import io.thalweg.proto.v1.CreateUserRequest;
import io.thalweg.proto.v1.ExportAccessResponse;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Follows the users, tokens, ACLs and quotas of a Thalweg cluster. */
public final class ClusterAccessSync implements AccessSync {
    private static final int MAX_REMEMBERED_NOTES = 10_000;

    private final ThalwegClient source;
    private final ThalwegClient target;
    private final Consumer<String> notes;

    /** One call can outlast a short outage, and reach a source that was installed again. */
    private final AtomicBoolean disconnected = new AtomicBoolean();

    private Set<String> reportedAsKept = Set.of();
    private final Set<String> reportedOnce = new HashSet<>();

    /** The export that the target is known to have. */
    private @Nullable ExportedAccess applied;

    public ClusterAccessSync(ThalwegClient source, ThalwegClient target, Consumer<String> notes) {
        this.source = source;
        this.target = target;
        this.notes = notes;
        source.addStateListener((state, cause) -> disconnected.compareAndSet(false, cause != null));
    }

    /** Marks the super users of a single copy, so that a later follower does not spare their old passwords. */
    public static void markCopies(ThalwegClient target, ExportedAccess copied) {
        ExportAccessResponse original = TargetAccess.decode(copied);
        if (original.getUsersList().stream().anyMatch(CreateUserRequest::getSuperUser)) {
            ExportAccessResponse present = TargetAccess.decode(target.copying().exportAccess());
            target.copying()
                    .importAccess(TargetAccess.encode(copied.mode(), FollowedAccess.marksOfCopies(original, present)));
        }
    }

    @Override
    public void check() {
        TargetAccess.check(target, new SourceCluster(source).access(OTHERWISE), OTHERWISE);
    }

    @Override
    public void sync(Set<String> keptUsers, Round round) {
        ExportedAccess exported = new SourceCluster(source).access(OTHERWISE);
        if (round == Round.QUICK && exported.equals(applied)) {
            return;
        }
        applied = null;
        TargetAccess.check(target, exported, OTHERWISE);
        ExportAccessResponse original = TargetAccess.decode(exported);
        ExportAccessResponse present = TargetAccess.decode(target.copying().exportAccess());
        Set<String> kept = new HashSet<>(keptUsers);
        String self = Workers.await(target.access().whoAmI()).user();
        if (present.getUsersList().stream().anyMatch(user -> user.getName().equals(self))) {
            kept.add(self);
        }
        var plan = FollowedAccess.of(original, present, kept);
        if (disconnected.getAndSet(false) || round == Round.FIRST) {
            plan.requireRelated();
            TargetAccess.reportSkipped(target, exported, notes);
        }
        if (!reportedAsKept.containsAll(plan.kept())) {
            notes.accept("these users belong to the target, and do not follow the source: "
                    + Words.printable(String.join(", ", plan.kept())));
        }
        reportedAsKept = plan.kept();
        boolean updated = target.copying()
                        .replaceAccess(
                                TargetAccess.encode(exported.mode(), plan.current()),
                                TargetAccess.encode(exported.mode(), plan.wanted()))
                > 0;
        if (updated) {
            notes.accept("updated the target's access; its audit log has the changes");
        }
        if (updated || round == Round.FIRST) {
            TargetAccess.reportIneffective(target, exported, this::reportOnce);
            TargetAccess.reportListing(exported, this::reportOnce);
        }
        applied = exported;
    }

    private void reportOnce(String note) {
        if (reportedOnce.size() < MAX_REMEMBERED_NOTES && reportedOnce.add(note)) {
            notes.accept(note);
        }
    }
}
