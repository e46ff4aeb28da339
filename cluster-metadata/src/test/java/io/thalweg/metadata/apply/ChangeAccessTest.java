package io.thalweg.metadata.apply;

import static io.thalweg.metadata.apply.AccessFixture.command;
import static io.thalweg.metadata.apply.AccessFixture.password;
import static io.thalweg.metadata.apply.AccessFixture.rule;
import static io.thalweg.metadata.apply.AccessFixture.token;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.command.AccessChange;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.AccessEdit;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.access.AccessLimits;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.ApiToken;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.PatternType;
import io.thalweg.metadata.model.access.Permission;
import io.thalweg.metadata.model.access.Quota;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.metadata.model.access.ScramMechanism;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.SecretBytes;
import io.thalweg.metadata.model.access.User;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ChangeAccessTest {

    private static final AccessRule ALLOW = rule("alice", "orders", Permission.ALLOW);
    private static final AccessRule DENY = rule("alice", "salaries", Permission.DENY);
    private static final AccessRule OF_BOB = rule("bob", "orders", Permission.ALLOW);

    private final ClusterFixture cluster = AccessFixture.withBrokers(1);

    @BeforeEach
    void createAlice() {
        accept(new AccessChange.CreateUser("alice", false, false, password(1)));
    }

    private void accept(AccessChange change) {
        cluster.accept(command(cluster.image(), change));
    }

    private RejectionReason reject(AccessChange change) {
        return cluster.reject(command(cluster.image(), change));
    }

    private AccessImage access() {
        return cluster.image().access();
    }

    private User alice() {
        return Objects.requireNonNull(access().user("alice"));
    }

    @Test
    void shouldTakeTheSameUserAgainButNoOtherOfThatName() {
        accept(new AccessChange.CreateUser("alice", false, false, password(1)));

        assertThat(cluster.changes().empty()).isTrue();
        assertThat(reject(new AccessChange.CreateUser("alice", false, false, password(2))))
                .isEqualTo(RejectionReason.USER_EXISTS);
    }

    @Test
    void shouldAcceptAShortSaltOnlyWhenAllBrokersCanReadIt() {
        SecretBytes key = SecretBytes.of(new byte[32]);
        var verifiers =
                List.of(new ScramVerifier(ScramMechanism.SHA_256, SecretBytes.of(new byte[15]), 4_096, key, key));
        var create = new AccessChange.CreateUser("bob", false, false, verifiers);
        var alter = new AccessChange.AlterUser("alice", null, null, verifiers);

        assertThat(List.of(reject(create), reject(alter))).containsOnly(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);

        cluster.accept(AccessFixture.life(1, 2, FeatureLevel.SHORT_SALTS, BrokerSecurity.TLS_REQUIRED));
        cluster.accept(new Command.FinaliseFeatures(FeatureLevel.SHORT_SALTS));
        accept(create);
        accept(alter);
        assertThat(alice().verifiers()).isEqualTo(verifiers);
    }

    @Test
    void shouldAcceptAclsForGroupSettingsOnlyWhenAllBrokersCanReadThem() {
        List<AccessRule> rules = Stream.of(Operation.ALTER_CONFIGS, Operation.DESCRIBE_CONFIGS)
                .map(operation -> new AccessRule(
                        "alice", ResourceType.GROUP, PatternType.LITERAL, "mail", operation, Permission.ALLOW))
                .toList();
        for (AccessRule rule : rules) {
            assertThat(List.of(
                            reject(new AccessChange.AddRules(List.of(ALLOW, rule))),
                            reject(new AccessChange.RemoveRules(List.of(rule)))))
                    .containsOnly(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
        }

        cluster.accept(AccessFixture.life(1, 2, FeatureLevel.QUEUES, BrokerSecurity.TLS_REQUIRED));
        cluster.accept(new Command.FinaliseFeatures(FeatureLevel.QUEUES));
        accept(new AccessChange.AddRules(rules));

        assertThat(rules).allMatch(access()::has);
    }

    @Test
    void shouldEndSessionsOnlyByANewPasswordOrByDisabling() {
        long created = alice().sessionEpoch();
        accept(new AccessChange.AlterUser("alice", true, null, null));
        assertThat(alice()).isEqualTo(new User("alice", true, false, password(1), created));

        accept(new AccessChange.AlterUser("alice", null, null, password(2)));
        assertThat(alice()).isEqualTo(new User("alice", true, false, password(2), created + 2));

        accept(new AccessChange.AlterUser("alice", null, true, null));
        assertThat(alice()).isEqualTo(new User("alice", true, true, password(2), created + 3));
    }

    @Test
    void shouldLeaveOnlyDenyRulesOfADeletedUser() {
        accept(new AccessChange.CreateToken(token(1, "alice", 0, ApiToken.NEVER)));
        accept(new AccessChange.AddRules(List.of(ALLOW, DENY, OF_BOB)));
        accept(new AccessChange.SetQuota(new Quota("alice", 1, 2, 3)));

        accept(new AccessChange.DeleteUser("alice"));

        assertThat(access().users()).isEmpty();
        assertThat(access().tokens()).isEmpty();
        assertThat(access().quotas()).isEmpty();
        assertThat(access().rules()).containsExactly(DENY, OF_BOB);
    }

    @Test
    void shouldNotBringARuleBackByALateCopyOfItsCommand() {
        Command add = command(cluster.image(), new AccessChange.AddRules(List.of(ALLOW, DENY, OF_BOB)));
        cluster.accept(add);
        cluster.accept(add);
        accept(new AccessChange.RemoveRules(List.of(ALLOW)));

        assertThat(cluster.reject(add)).isEqualTo(RejectionReason.STALE_VERSION);
        assertThat(access().rules()).containsExactly(DENY, OF_BOB);
    }

    @Test
    void shouldNotLetAUserMakeTheCommandThatDisablesItStale() {
        Command disable = command(cluster.image(), new AccessChange.AlterUser("alice", null, true, null));
        cluster.accept(ofAlice(new AccessChange.CreateToken(token(1, "alice", 0, 0))));
        cluster.accept(ofAlice(newPassword(2)));

        cluster.accept(disable);

        assertThat(alice().disabled()).isTrue();
    }

    @Test
    void shouldNotBringAPasswordBackByALateCopyOfItsCommand() {
        Command first = ofAlice(newPassword(2));
        cluster.accept(first);
        cluster.accept(ofAlice(newPassword(3)));

        assertThat(cluster.reject(first)).isEqualTo(RejectionReason.STALE_VERSION);
        assertThat(alice().verifiers()).isEqualTo(password(3));
    }

    @Test
    void shouldNotKeepAVerifierThatItsUserHasReplacedMeanwhile() {
        var oneMechanism = List.of(password(2).get(0), password(1).get(1));
        Command ofAdministrator =
                command(cluster.image(), new AccessChange.AlterUser("alice", null, null, oneMechanism));
        cluster.accept(ofAlice(newPassword(3)));

        assertThat(cluster.reject(ofAdministrator)).isEqualTo(RejectionReason.STALE_VERSION);
    }

    private Command ofAlice(AccessChange change) {
        return new Command.ChangeAccess(cluster.image().index(), false, SecretBytes.EMPTY, change);
    }

    private static AccessChange newPassword(int which) {
        return new AccessChange.AlterUser("alice", null, null, password(which));
    }

    @Test
    void shouldNeverGiveATokenToAnotherUser() {
        accept(new AccessChange.CreateToken(token(1, "alice", 0, 0)));
        AccessChange sameId = new AccessChange.CreateToken(token(1, "bob", 0, 0));
        assertThat(reject(sameId)).isEqualTo(RejectionReason.USER_NOT_FOUND);

        accept(new AccessChange.CreateUser("bob", false, false, List.of()));

        assertThat(reject(sameId)).isEqualTo(RejectionReason.INVALID_REQUEST);
    }

    @Test
    void shouldMakeRoomForATokenOnlyByExpiredOnes() {
        for (int number = 0; number < AccessLimits.MOST_TOKENS_OF_USER; number++) {
            accept(new AccessChange.CreateToken(token(number, "alice", 0, 100L * number)));
        }
        assertThat(reject(new AccessChange.CreateToken(token(99, "alice", 99, 0))))
                .isEqualTo(RejectionReason.ACCESS_LIMIT_REACHED);

        accept(new AccessChange.CreateToken(token(99, "alice", 100, 0)));

        assertThat(access().tokens())
                .hasSize(AccessLimits.MOST_TOKENS_OF_USER)
                .noneMatch(token -> token.expiredAt(100));
    }

    @Test
    void shouldRefuseMoreButAllowLessAtEveryBound() {
        ClusterImage full = full();
        Function<AccessChange, CommandReply> reply =
                change -> CommandApply.apply(full, command(full, change), full.index() + 1)
                        .reply();

        assertThat(List.of(
                        new AccessChange.CreateUser("bob", false, false, List.of()),
                        new AccessChange.CreateToken(token(-1, "u0", 0, 0)),
                        new AccessChange.AddRules(List.of(ALLOW)),
                        new AccessChange.SetQuota(new Quota("bob", 1, 0, 0))))
                .map(reply)
                .allMatch(each -> each instanceof CommandReply.Rejected rejected
                        && rejected.reason() == RejectionReason.ACCESS_LIMIT_REACHED);
        assertThat(reply.apply(new AccessChange.AlterUser("u0", null, true, null))
                        .accepted())
                .isTrue();
    }

    private ClusterImage full() {
        AccessEdit full = AccessImage.EMPTY.edit();
        IntStream.range(0, AccessLimits.MOST_USERS)
                .forEach(at -> full.put(new User("u" + at, false, false, List.of(), 1)));
        IntStream.range(0, AccessLimits.MOST_QUOTAS).forEach(at -> full.put(new Quota("u" + at, 1, 0, 0)));
        IntStream.range(0, AccessLimits.MOST_TOKENS).forEach(at -> full.put(token(at, "u" + at / 10, 0, 0)));
        IntStream.range(0, AccessLimits.MAX_RULES)
                .forEach(at -> full.put(rule("u" + at / 10, "t" + at, Permission.ALLOW)));
        ImageEdit edit = new ImageEdit(cluster.image(), 100);
        edit.access(full.image(100));
        return edit.image();
    }

    @Test
    void shouldKeepTheFirstSaltSeed() {
        SecretBytes first = access().saltSeed();

        accept(new AccessChange.SetMode(AccessMode.OBSERVE));

        assertThat(access().saltSeed()).isEqualTo(first).isNotEqualTo(SecretBytes.EMPTY);
    }

    @Test
    void shouldPrintNothingThatDependsOnAPassword() {
        assertThat(new AccessChange.AlterUser("alice", null, null, password(1)))
                .hasToString(new AccessChange.AlterUser("alice", null, null, password(7)).toString());
    }

    @Test
    void shouldStoreQuotasByClientIdFromTheirFeatureLevelAndDeleteThemWithTheirUser() {
        Quota shared = new Quota("", "web", 1, 2, 0);
        ClusterFixture upgraded = AccessFixture.withBrokers(1, FeatureLevel.CLIENT_QUOTAS);

        List.of(
                        new AccessChange.SetQuota(shared),
                        new AccessChange.SetQuota(new Quota("alice", "web", 3, 4, 0)),
                        new AccessChange.DeleteUser("alice"))
                .forEach(change -> upgraded.accept(command(upgraded.image(), change)));

        assertThat(upgraded.image().access().quotas()).containsExactly(shared);
        assertThat(reject(new AccessChange.SetQuota(shared))).isEqualTo(RejectionReason.FEATURE_LEVEL_UNSUPPORTED);
    }
}
