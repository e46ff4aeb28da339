package io.thalweg.broker.security.authorization;

import static io.thalweg.broker.rpc.authorization.ScriptedAccess.allow;
import static io.thalweg.broker.rpc.authorization.ScriptedAccess.allowRole;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.broker.security.authentication.Credential;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.Verdict;
import io.thalweg.broker.security.quota.CallQuota;
import io.thalweg.broker.security.quota.Direction;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.PatternType;
import io.thalweg.metadata.model.access.Permission;
import io.thalweg.metadata.model.access.Quota;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.metadata.model.access.User;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Restrictions apply to every letter case of an email address, and permissions only to the exact name. */
final class EmailLetterCaseTest {
    private static final String LOWER = "sso:ann@example.com";
    private static final String MIXED = "sso:Ann@Example.com";
    private static final Right READ = Right.topic(Operation.READ, "pay");

    private final ScriptedAccess access = new ScriptedAccess();

    EmailLetterCaseTest() {
        access.change(edit -> edit.mode(AccessMode.ENFORCE).put(allowRole("team", READ)));
    }

    @ParameterizedTest
    @CsvSource({
        "sso:ann@example.com, sso:Ann@Example.com, true",
        "sso:Ann@Example.com, sso:ann@example.com, true",
        "ann@example.com, ANN@EXAMPLE.COM, true",
        "sso:\u00e4nn@example.com, sso:\u00c4nn@example.com, true",
        "sso:ann@example.com, sso:anna@example.com, false",
        "sso:ann@example.com, ann@example.com, true",
        "Ann@example.com, sso:ann@example.com, true",
        "sso:billing, billing, false",
        "sso:00uAbc, sso:00uabc, false"
    })
    void shouldRestrictTheSamePersonOnly(String stored, String caller, boolean restricted) {
        access.change(edit -> edit.put(deny(stored)));
        assertThat(access.caller(caller, "team").may(READ)).isEqualTo(!restricted);

        access.change(edit -> edit.remove(deny(stored)).put(new User(stored, false, true, List.of(), 1)));
        assertThat(access.caller(caller, "team").may(READ)).isEqualTo(!restricted);
        assertThat(logIn(caller).isAccepted()).isEqualTo(!restricted);

        access.change(edit -> edit.removeUser(stored).put(new Quota(stored, 5_000, 0, 0)));
        assertThat(access.caller(caller, "team").may(READ)).isTrue();
        assertThat(access.caller(caller).throttle(Direction.PRODUCE).isLimited())
                .isEqualTo(restricted);
    }

    @Test
    void shouldGrantNothingToAnotherLetterCase() {
        access.change(edit -> edit.put(allow(LOWER, READ)).put(new User(LOWER, true, false, List.of(), 1)));

        assertThat(access.caller(MIXED).may(READ)).isFalse();
        assertThat(logIn(MIXED).principal().superUser()).isFalse();
    }

    @Test
    void shouldDisableALetterCaseThatHasItsOwnEntry() {
        access.change(edit ->
                edit.put(new User(LOWER, false, true, List.of(), 1)).put(new User(MIXED, true, false, List.of(), 1)));

        assertThat(logIn(MIXED).isAccepted()).isFalse();
    }

    @Test
    void shouldApplyTheLowestLimits() {
        access.change(edit -> edit.put(new Quota("*", 10_000, 10_000, 2))
                .put(new Quota(LOWER, 5_000, 50_000, 1))
                .put(new Quota(LOWER, "web", 500, 0, 0)));
        CallQuota call = Objects.requireNonNull(begin("first"));

        assertThat(List.of(
                        rate(call, Direction.PRODUCE, ""),
                        rate(call, Direction.PRODUCE, "web"),
                        rate(call, Direction.FETCH, "")))
                .containsExactly(5_000, 500, 10_000);
        assertThat(begin("second")).isNull();
    }

    @Test
    void shouldIndexALetterCaseUntilNothingNamesIt() {
        var byClient = new Quota(LOWER, "web", 500, 0, 0);
        access.change(edit -> edit.put(new User(LOWER, false, false, List.of(), 1))
                .put(deny(LOWER))
                .put(byClient)
                .put(new Quota(LOWER + ".au", 1, 0, 0)));

        access.change(edit -> edit.removeUser(LOWER).remove(deny(LOWER)));
        assertThat(access.view.image().access().spellings(MIXED)).containsExactly(LOWER);
        access.change(edit -> edit.put(byClient.withoutLimits()));
        assertThat(access.view.image().access().spellings(MIXED)).isEmpty();
    }

    @Test
    void shouldKeepTheSettingsOfADisabledUserInEffectUnlessAnAclDeniesThem() {
        access.change(edit -> edit.put(new User(LOWER, false, true, List.of(), 1)));
        assertThat(access.authorizer.policy().permitsSettingOf(MIXED, Set.of("team"), READ))
                .isTrue();
        assertThat(access.authorizer.policy().permitsSettingOf(MIXED, Set.of(), READ))
                .isFalse();

        access.change(edit -> edit.put(deny(LOWER)));
        assertThat(access.authorizer.policy().permitsSettingOf(MIXED, Set.of("team"), READ))
                .isFalse();
    }

    private static AccessRule deny(String user) {
        return new AccessRule(user, ResourceType.TOPIC, PatternType.LITERAL, "pay", Operation.READ, Permission.DENY);
    }

    private Verdict logIn(String user) {
        return Credential.of(user, CredentialKind.JWT, Long.MAX_VALUE)
                .judge(access.view.image().access(), 0);
    }

    private @Nullable CallQuota begin(String connection) {
        return access.quotas.begin(MIXED, connection);
    }

    /** A portion is 20 ms of the rate. */
    private static int rate(CallQuota call, Direction direction, String clientId) {
        return call.throttle(direction, clientId).portion(1_000_000) * 50;
    }
}
