package io.thalweg.broker.runtime.group;

import static io.thalweg.broker.group.classic.ClassicError.NONE;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.GroupId;
import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.classic.ClassicAnswer;
import io.thalweg.broker.group.classic.ClassicAnswer.Joined;
import io.thalweg.broker.group.classic.ClassicAnswer.Synced;
import io.thalweg.broker.group.classic.ClassicIdentity;
import io.thalweg.broker.group.classic.ClassicJoin;
import io.thalweg.broker.group.classic.ClassicSync;
import io.thalweg.broker.group.classic.MemberProfile;
import io.thalweg.broker.replication.action.Rejection;
import io.thalweg.broker.replication.view.LeaseState;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.coordinator.CoordinatorPartition;
import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerRegistration;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.RestartKind;
import io.thalweg.metadata.model.TopicId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Classic members at a coordinator whose log does what the test says. */
final class ClassicRequestsTest {
    private static final BrokerId ONE = new BrokerId(1);
    private static final GroupId GROUP = new GroupId("billing");
    private static final PartitionId PARTITION = new PartitionId(new TopicId(new UUID(1, 1)), 0);
    private static final GroupRefusal NOT_COORDINATOR = new GroupRefusal.NotCoordinator(PARTITION);

    private final ScriptedPartition log = new ScriptedPartition(PARTITION);
    private final List<Object> heard = new ArrayList<>();
    private final GroupListener<ClassicAnswer> listener = new GroupListener<>() {
        @Override
        public void done(ClassicAnswer answer) {
            heard.add(answer);
        }

        @Override
        public void refused(GroupRefusal refusal) {
            heard.add(refusal);
        }
    };

    private ClusterImage image = ClusterImage.empty(new UUID(1, 1));
    private long nowMillis = 1_000;
    private final GroupCoordinators groups = new GroupCoordinators(() -> image, () -> nowMillis);
    private final CoordinatorPartition<Drivers> hosted = host();

    @Test
    void shouldTellAGenerationAndAnAssignmentOnlyWhenTheyAreCommitted() {
        join();
        log.commitAll();
        assertThat(hosted.needsNextTick()).isTrue();
        tick();
        assertThat(heard).isEmpty();
        log.commitAll();
        ClassicIdentity member = member();

        groups.classic().sync(new ClassicSync(GROUP, member, 1, "", "", Map.of()), listener);
        groups.classic().heartbeat(GROUP, member, 1, listener);
        assertThat(heard).isEmpty();
        log.commitAll();

        assertThat(heard)
                .containsExactly(new Synced("consumer", "range", OpaqueBytes.EMPTY), new ClassicAnswer.Plain(NONE));
        assertThat(hosted.needsNextTick()).isFalse();
    }

    @Test
    void shouldSendMembersAtTheBarrierAwayWhenItStopsLeading() {
        join();
        log.commitAll();

        hosted.onLeadingEnded();
        join();

        assertThat(heard).containsExactly(NOT_COORDINATOR, NOT_COORDINATOR);
    }

    @Test
    void shouldNotTellAGenerationWhoseAppendFailed() {
        join();
        log.commitAll();
        tick();

        log.refuse(new Rejection.NotEnoughReplicas(2, 1));

        assertThat(heard).singleElement().isInstanceOf(GroupRefusal.ByPartition.class);
    }

    @Test
    void shouldHoldHeartbeatsAndListsInTheGracePeriod() {
        join();
        tick();
        log.commitAll();
        ClassicIdentity member = member();
        heard.clear();

        log.lease(LeaseState.GRACE);
        groups.classic().heartbeat(GROUP, member, 1, listener);
        var list = groups.describeShards(group -> true).get(PARTITION.index());
        assertThat(heard).isEmpty();
        assertThat(list).isNotDone();

        log.lease(LeaseState.HELD);
        tick();

        assertThat(heard).containsExactly(new ClassicAnswer.Plain(NONE));
        assertThat(list).isCompletedWithValueMatching(found -> found.isPresent());
    }

    @Test
    void shouldRenewSessionsButConfirmNothingWithoutItsLease() {
        join();
        tick();
        log.commitAll();
        ClassicIdentity member = member();

        log.leased(false);
        for (int beats = 0; beats < 5; beats++) {
            groups.classic().heartbeat(GROUP, member, 1, listener);
            tick();
        }
        assertThat(heard)
                .containsOnly(
                        new GroupRefusal.ByPartition(PARTITION, new Refusal.ByReplica(new Rejection.LeaseExpired())));

        log.leased(true);
        groups.classic().heartbeat(GROUP, member, 1, listener);

        assertThat(heard).last().isEqualTo(new ClassicAnswer.Plain(NONE));
    }

    private void join() {
        var protocols = List.of(new MemberProfile.Protocol("range", OpaqueBytes.EMPTY));
        var profile = new MemberProfile("", "client", "host", 2_000, 60_000, protocols);
        groups.classic().join(new ClassicJoin(GROUP, "", "consumer", profile, false, true, new UUID(4, 4)), listener);
    }

    private ClassicIdentity member() {
        return new ClassicIdentity(((Joined) heard.remove(0)).memberId(), "");
    }

    private void tick() {
        nowMillis += 1_000;
        hosted.onTick(nowMillis);
    }

    private CoordinatorPartition<Drivers> host() {
        register();
        apply(new Command.ActivateBroker(
                Objects.requireNonNull(image.broker(ONE)).identity()));
        apply(new Command.CreateTopic(
                PARTITION.topic(),
                GroupCoordinators.TOPIC,
                true,
                Map.of("min.insync.replicas", "1"),
                List.of(List.of(ONE))));
        var created = groups.hosted.host(
                PARTITION,
                log.reader(),
                task -> {
                    task.run();
                    return true;
                },
                log);
        log.appliedBy(created);
        created.onLeading(5);
        return created;
    }

    private void register() {
        UUID storage = new UUID(3, 3);
        apply(new Command.RegisterBroker(new BrokerRegistration(
                ONE,
                new UUID(4, 4),
                storage,
                new TreeMap<>(Map.of("peer", new Endpoint("b1", 7401))),
                "",
                RestartKind.LOSSY,
                BrokerEpoch.NONE,
                0,
                List.of(),
                FeatureLevel.SUPPORTED)));
    }

    private void apply(Command command) {
        Applied applied = CommandApply.apply(image, command, image.index() + 1);
        assertThat(applied.reply().accepted()).as("%s", applied.reply()).isTrue();
        image = applied.image();
    }
}
