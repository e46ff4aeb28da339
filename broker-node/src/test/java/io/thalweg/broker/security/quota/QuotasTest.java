package io.thalweg.broker.security.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.Quota;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class QuotasTest {
    private static final long SECOND = 1_000_000_000;

    private final ScriptedAccess access = new ScriptedAccess();
    private final Quotas quotas = access.quotas;

    QuotasTest() {
        access.change(edit -> edit.mode(AccessMode.ENFORCE)
                .put(new Quota("*", 1_000, 1_000, 1))
                .put(new Quota("big", 4_000, 0, 0)));
    }

    @Test
    void shouldGiveEachUserItsOwnQuotaOrOneLikeEverybodys() {
        assertThat(waitAfter("alice", 2_000)).isEqualTo(2 * SECOND);
        assertThat(waitAfter("bob", 2_000)).isEqualTo(2 * SECOND);
        assertThat(waitAfter("big", 2_000)).isEqualTo(SECOND / 2);
        assertThat(waitAfter("admin", 2_000)).isZero();
        assertThat(waitAfter("", 2_000)).isZero();
        assertThat(access.caller("alice").throttle(Direction.FETCH).waitNanos()).isZero();
    }

    @Test
    void shouldKeepADebtForTheNextCall() {
        waitAfter("alice", 2_000);

        quotas.forgetIdleUsers();

        assertThat(waitAfter("alice", 0)).isEqualTo(2 * SECOND);
    }

    @Test
    void shouldSaveUpNoMoreThanAQuarterOfASecond() {
        waitAfter("alice", 1);

        access.pass(10_000, () -> {});

        assertThat(waitAfter("alice", 1_250)).isEqualTo(SECOND);
    }

    @Test
    void shouldCountAConnectionUntilItsLastCallEnds() {
        CallQuota first = Objects.requireNonNull(begin("alice", "one"));
        CallQuota second = Objects.requireNonNull(begin("alice", "one"));

        first.end();
        assertThat(begin("alice", "two")).isNull();
        second.end();
        assertThat(begin("alice", "two")).isNotNull();
    }

    @Test
    void shouldRefuseNoConnectionWhileItObserves() {
        access.change(edit -> edit.mode(AccessMode.OBSERVE));

        assertThat(begin("alice", "one")).isNotNull();
        assertThat(begin("alice", "two")).isNotNull();
    }

    @Test
    void shouldFollowKafkasPrecedence() {
        List<Quota> ordered = new ArrayList<>();
        for (String entity : List.of("ann/web", "ann/*", "ann/", "*/web", "*/*", "*/", "/web", "/*")) {
            String[] names = entity.split("/", -1);
            ordered.add(new Quota(names[0], names[1], 50L * (ordered.size() + 1), 0, 0));
        }
        ordered.forEach(quota -> access.change(edit -> edit.put(quota)));
        Throttle open = Objects.requireNonNull(begin("ann", "one")).throttle(Direction.PRODUCE, "web");

        for (Quota quota : ordered) {
            assertThat(open.portion(100) * 50L).as("%s", quota).isEqualTo(quota.produceBytesPerSecond());
            access.change(edit -> edit.put(quota.withoutLimits()));
        }
        assertThat(open.isLimited()).isFalse();
    }

    @Test
    void shouldShareABucketAmongTheClientsThatAQuotaDoesNotDistinguish() {
        access.change(edit -> edit.put(Quota.none("*"))
                .put(new Quota("", "*", 1_000, 0, 0))
                .put(new Quota("*", "own", 1_000, 0, 0))
                .put(new Quota("ann", "web", 0, 5, 0)));

        assertThat(waitAfter("ann", "web", 1_000)).isEqualTo(SECOND);
        quotas.forgetIdleUsers();
        assertThat(waitAfter("", "web", 1_000)).isEqualTo(2 * SECOND);
        assertThat(waitAfter("ann", "", 1_000)).isEqualTo(SECOND);
        assertThat(waitAfter("ann", "own", 1_000)).isEqualTo(SECOND);
        assertThat(waitAfter("bob", "own", 1_000)).isEqualTo(SECOND);
        assertThat(waitAfter("admin", "web", 1_000)).isZero();
    }

    @Test
    void shouldApplyTheDefaultUserToAClusterWithoutLogins() {
        access.change(edit -> edit.mode(AccessMode.OPEN));

        assertThat(waitAfter("", 2_000)).isEqualTo(2 * SECOND);
    }

    @Test
    void shouldReplaceTheDefaultWithTheQuotaOfAnonymous() {
        access.change(edit -> edit.mode(AccessMode.OPEN).put(new Quota("ANONYMOUS", 4_000, 0, 0)));

        assertThat(access.caller("").throttle(Direction.PRODUCE).isLimited()).isTrue();
        assertThat(access.caller("").throttle(Direction.FETCH).isLimited()).isFalse();
    }

    @Test
    void shouldBoundTheBucketsOfClientIds() {
        access.change(edit -> edit.put(new Quota("", "*", 1_000, 0, 0)).put(new Quota("", "named", 1_000, 0, 0)));
        for (int id = 0; id <= ClientAccounts.MAX_ACCOUNTS; id++) {
            waitAfter("", "client-" + id, 1_000);
        }

        assertThat(waitAfter("", "late", 1_000)).isEqualTo(2 * SECOND);
        assertThat(waitAfter("", "named", 1_000)).isEqualTo(SECOND);
        access.pass(1_000, () -> {});
        quotas.forgetIdleUsers();
        assertThat(waitAfter("", "later", 1_000)).isEqualTo(SECOND);
    }

    private long waitAfter(String user, int bytes) {
        return waitAfter(user, "", bytes);
    }

    private long waitAfter(String user, String clientId, int bytes) {
        CallQuota call = Objects.requireNonNull(begin(user, new Object()));
        Throttle throttle = call.throttle(Direction.PRODUCE, clientId);
        throttle.charge(bytes);
        long wait = throttle.waitNanos();
        call.end();
        return wait;
    }

    private @Nullable CallQuota begin(String user, Object connection) {
        return quotas.begin(user, connection);
    }
}
