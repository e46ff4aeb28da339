package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.Coordinator.GROUP;
import static io.thalweg.broker.group.classic.Coordinator.REBALANCE_MILLIS;
import static io.thalweg.broker.group.classic.Coordinator.SESSION_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.coordinator.RowKind;
import io.thalweg.broker.group.ClassicDescription;
import io.thalweg.broker.group.ClassicState;
import io.thalweg.broker.group.GroupDecision;
import io.thalweg.broker.group.GroupDescription;
import io.thalweg.broker.group.MemberConnection;
import io.thalweg.broker.group.MemberId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/**
 * Members come, change, stall and die at random, while commits lag and coordinators fail with decisions under way.
 * {@link WalkHistory} checks all that they hear. Left alone, they must become one stable group, and leave no row.
 */
final class ClassicWalkTest {
    private static final int SEEDS = Integer.getInteger("thalweg.classic.seeds", 50);

    @Test
    void shouldKeepItsRulesThroughFailovers() {
        long generations = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            try {
                generations += new Walk(seed).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e, e);
            }
        }

        assertThat(generations).as("assignments that members got").isGreaterThan(5L * SEEDS);
    }

    private static final class Walk {
        private static final int STEPS = 1_000;
        private static final MemberConnection STREAM = new MemberConnection(1);

        private final Random random;
        private final WalkHistory history = new WalkHistory();
        private final StoredRows table = new StoredRows();
        private final List<WalkClient> clients = new ArrayList<>();
        private final Deque<ClassicDecision> uncommitted = new ArrayDeque<>();
        private final Map<Ticket, Consumer<ClassicAnswer>> waiting = new HashMap<>();
        private long nowMillis;
        private long tickets;
        private ClassicShard shard = table.restore(0);

        Walk(int seed) {
            random = new Random(seed);
        }

        int run() {
            for (int step = 0; step < STEPS; step++) {
                step();
                GroupDescription group = shard.shard().describe(GROUP);
                if (group != null) {
                    assertThat(shard.shard().size(GROUP))
                            .as("members of one kind")
                            .isEqualTo(group.size());
                }
            }
            becomeStable();
            dieOut();
            return history.generations();
        }

        private void step() {
            clients.removeIf(WalkClient::isOver);
            int choice = random.nextInt(200);
            if (choice < 4 || clients.isEmpty()) {
                clients.add(new WalkClient(random, history, random.nextBoolean() ? "" : "i" + random.nextInt(3)));
                return;
            }
            WalkClient client = clients.get(random.nextInt(clients.size()));
            if (choice < 6) {
                end(client);
            } else if (choice < 10) {
                client.change();
            } else if (choice < 13) {
                failOver();
            } else if (choice < 16) {
                interfere();
            } else if (choice < 45) {
                tick(random.nextInt(20) == 0 ? 60_000 : random.nextInt(1_500));
            } else if (choice < 75) {
                commit(random.nextInt(uncommitted.size() + 1) + 1);
            } else if (client.canSend()) {
                send(client.request());
            }
        }

        private void end(WalkClient client) {
            if (client.canSend() && random.nextBoolean()) {
                send(client.leave());
            }
            clients.remove(client);
        }

        /** A tool, or a member of the other kind. */
        private void interfere() {
            GroupDecision decision = switch (random.nextInt(4)) {
                case 0 -> stopAllAndDelete();
                case 1 -> shard.shard().onJoin(Coordinator.ownJoin("own"), STREAM, nowMillis);
                default -> shard.shard().onLeave(GROUP, new MemberId("own"), STREAM);
            };
            append(decision);
        }

        private GroupDecision stopAllAndDelete() {
            clients.stream().filter(WalkClient::canSend).forEach(client -> send(client.leave()));
            return shard.shard().onDelete(GROUP);
        }

        private void append(GroupDecision decision) {
            uncommitted.add(new ClassicDecision(decision.rows(), Map.of(), List.of(), List.of()));
        }

        private void send(WalkClient.Request request) {
            var ticket = new Ticket(++tickets);
            waiting.put(ticket, request.heard());
            uncommitted.add(request.call().on(shard, ticket, nowMillis));
        }

        private void tick(long millis) {
            nowMillis += millis;
            append(shard.shard().onTick(nowMillis));
            uncommitted.addAll(shard.onTick(nowMillis));
        }

        private void commit(int most) {
            for (int left = most; left > 0 && !uncommitted.isEmpty(); left--) {
                ClassicDecision decision = uncommitted.remove();
                store(decision);
                decision.answers()
                        .forEach((ticket, answer) -> Objects.requireNonNull(waiting.remove(ticket), "a second answer")
                                .accept(answer));
            }
            GroupDescription group = uncommitted.isEmpty() ? shard.shard().describe(GROUP) : null;
            if (group != null
                    && group.classic() != null
                    && group.classic().state() != ClassicState.PREPARING_REBALANCE) {
                assertThat(table.restore(nowMillis).shard().describe(GROUP))
                        .as("as stored")
                        .isEqualTo(group);
            }
        }

        private void store(ClassicDecision decision) {
            table.apply(decision.rows());
            if (decision.rows().stream()
                    .anyMatch(row -> row.key()[0] == RowKind.CLASSIC_GROUP.code && row.value() == null)) {
                history.deleted();
            }
        }

        /** Of what is under way, some is committed without an answer, and the rest is lost. */
        private void failOver() {
            for (int left = random.nextInt(uncommitted.size() + 1); left > 0; left--) {
                store(uncommitted.remove());
            }
            uncommitted.clear();
            waiting.clear();
            clients.forEach(WalkClient::disconnected);
            shard = table.restore(nowMillis);
        }

        private void becomeStable() {
            clients.add(new WalkClient(random, history, ""));
            work(3 * REBALANCE_MILLIS);
            ClassicDescription stable = classic();
            assertThat(stable.state()).isEqualTo(ClassicState.STABLE);
            assertThat(clients).hasSameSizeAs(stable.members()).allMatch(client -> client.worksIn(stable));
            assertThat(waiting).isEmpty();

            failOver();
            work(2 * SESSION_MILLIS);

            assertThat(classic()).as("no rebalance for a failover").isEqualTo(stable);
        }

        private void work(int millis) {
            for (int left = millis; left > 0; left -= 1_000) {
                clients.stream().filter(WalkClient::canSend).forEach(client -> send(client.request()));
                tick(1_000);
                commit(Integer.MAX_VALUE);
                clients.removeIf(WalkClient::isOver);
            }
        }

        private void dieOut() {
            clients.clear();
            work(SESSION_MILLIS + 1_000);
            append(shard.shard().onDelete(GROUP));
            commit(Integer.MAX_VALUE);
            assertThat(table.kinds()).isEmpty();
        }

        private ClassicDescription classic() {
            return Objects.requireNonNull(
                    Objects.requireNonNull(shard.shard().describe(GROUP)).classic());
        }
    }
}
