package io.thalweg.broker.rpc.authorization;

import io.thalweg.broker.rpc.ImageView;
import io.thalweg.broker.security.audit.Actor;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.authorization.Authorizer;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.security.quota.Quotas;
import io.thalweg.metadata.image.AccessEdit;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.PatternType;
import io.thalweg.metadata.model.access.Permission;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;

/** Rules and quotas of a broker whose image and clock move when the test says so. */
public final class ScriptedAccess {
    private record Timer(long dueNanos, Runnable task) {}

    public final List<AuditEvent> audited = new CopyOnWriteArrayList<>();
    public final ImageView view;
    public final Authorizer authorizer;
    public final Quotas quotas;

    private final Queue<Timer> timers = new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos));
    private long nowNanos;

    public ScriptedAccess() {
        this(ClusterImage.empty(new UUID(1, 1)));
    }

    public ScriptedAccess(ClusterImage image) {
        view = new ImageView(image);
        authorizer = new Authorizer(view::image, audited::add, () -> 7);
        quotas = new Quotas(
                () -> view.image().access(),
                () -> nowNanos,
                (nanos, task) -> timers.add(new Timer(nowNanos + nanos, task)));
        view.subscribe(authorizer::onImage);
    }

    public static AccessRule allow(String user, Right right) {
        return new AccessRule(
                user, right.type(), PatternType.LITERAL, right.name(), right.operation(), Permission.ALLOW);
    }

    public static AccessRule allowRole(String role, Right right) {
        return new AccessRule(
                "", right.type(), PatternType.LITERAL, right.name(), right.operation(), Permission.ALLOW, role);
    }

    public void change(UnaryOperator<AccessEdit> change) {
        long index = view.image().index() + 1;
        ImageEdit edit = new ImageEdit(view.image(), index);
        edit.access(change.apply(edit.access().edit()).image(index));
        view.publish(edit.image(), edit.changes());
    }

    /** A new call of that user. */
    public Caller caller(String user, String... roles) {
        return new Caller(
                new Actor(user, "jwt", "host"),
                Set.of(roles),
                "Call",
                authorizer,
                Objects.requireNonNull(quotas.begin(user, "connection")),
                quotas.activity(),
                new MirrorWrites(authorizer::fencesMirrors));
    }

    /** Lets time pass, with a step of the test after each millisecond. */
    public void pass(int millis, Runnable step) {
        for (int passed = 0; passed < millis; passed++) {
            nowNanos += 1_000_000;
            while (!timers.isEmpty() && timers.element().dueNanos() <= nowNanos) {
                timers.remove().task().run();
            }
            step.run();
        }
    }
}
