package io.thalweg.broker.rpc.authentication;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.StatusMapper;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.authentication.FailedLogins;
import io.thalweg.broker.security.authentication.TestUsers;
import io.thalweg.broker.security.authentication.jwt.TestIssuer;
import io.thalweg.broker.security.authentication.sasl.SaslMechanism;
import io.thalweg.broker.security.authentication.sasl.SaslSecret;
import io.thalweg.broker.security.authentication.scram.TestPassword;
import io.thalweg.metadata.model.access.AccessMode;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SaslLoginTest {

    private static final String WAITING = "waiting";
    private static final String REFUSED = "UNAUTHENTICATED";

    private final TestPort port = new TestPort();
    private boolean tls;

    @BeforeEach
    void giveAliceAPassword() {
        port.change(access -> access.put(TestPassword.PENCIL.user("alice")));
    }

    private SaslLogin begin(SaslMechanism mechanism) {
        return port.connections.begin(mechanism, CallOrigin.of(port.from, tls, "SaslAuthenticate"), false);
    }

    private CompletableFuture<LoginStep> plain(String user, String secret) {
        return begin(SaslMechanism.PLAIN).next(("\0" + user + "\0" + secret).getBytes(UTF_8));
    }

    private CompletableFuture<LoginStep> bearer(String token) {
        return begin(SaslMechanism.OAUTHBEARER).next(("n,,\1auth=Bearer " + token + "\1\1").getBytes(UTF_8));
    }

    private CompletableFuture<LoginStep> scram(String user, TestPassword password) {
        SaslLogin login = begin(SaslMechanism.SCRAM_SHA_256);
        String first = "n,,n=" + user + ",r=x";
        CompletableFuture<LoginStep> step = login.next(first.getBytes(UTF_8));
        return step.isDone() && step.join() instanceof LoginStep.Challenge challenge
                ? login.next(password.clientFinal(first, challenge.message()).getBytes(UTF_8))
                : step;
    }

    private void runThreads() {
        for (var tasks : List.of(port.hashing, port.verifying)) {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
        }
    }

    private static String outcome(CompletableFuture<LoginStep> step) {
        if (!step.isDone()) {
            return WAITING;
        }
        return step.join() instanceof LoginStep.Refused refused
                ? StatusMapper.name(refused.failure().reason())
                : "user:" + ((LoginStep.Admitted) step.join()).principal().name();
    }

    @Test
    void shouldKnowUsersByEveryMechanism() {
        var logins = List.of(
                plain("alice", "pencil"),
                plain("alice", TestUsers.TOKEN),
                plain("admin", TestUsers.ADMIN_SECRET),
                scram("alice", TestPassword.PENCIL),
                bearer(TestUsers.TOKEN),
                bearer(TestIssuer.FIRST.token(100)));

        runThreads();

        assertThat(logins)
                .map(SaslLoginTest::outcome)
                .containsExactly(
                        "user:alice",
                        "user:alice",
                        "user:admin",
                        "user:alice",
                        "user:alice",
                        "user:" + TestIssuer.USER);
        assertThat(port.audit).isEmpty();
    }

    @Test
    void shouldCheckNoPasswordAndNoSignatureOnTheCallersThread() {
        var first = plain("alice", "pencil");
        runThreads();

        var logins = List.of(plain("alice", "pencil"), bearer(TestIssuer.FIRST.token(100)));

        assertThat(outcome(first)).isEqualTo("user:alice");
        assertThat(logins).map(SaslLoginTest::outcome).containsOnly(WAITING);
    }

    @Test
    void shouldRefuseAllBadCredentialsAlikeAfterTheDelay() {
        var logins = List.of(
                plain("alice", "other"),
                plain("nobody", "pencil"),
                plain("bob", TestUsers.TOKEN),
                plain("admin", TestUsers.TOKEN),
                plain("alice", TestUsers.ADMIN_SECRET),
                scram("alice", TestPassword.OTHER),
                scram("nobody", TestPassword.PENCIL),
                bearer(TestIssuer.SECOND.token(100)));
        runThreads();

        port.pass(FailedLogins.DELAY_MILLIS - 1);
        assertThat(logins).map(SaslLoginTest::outcome).containsOnly(WAITING);
        port.pass(1);
        runThreads();

        assertThat(logins).map(SaslLoginTest::outcome).containsOnly(REFUSED);
        assertThat(logins.stream().map(CompletableFuture::join).distinct()).hasSize(1);
        assertThat(port.audit).hasSize(logins.size());
        assertThat(port.audit).map(event -> event.actor().user()).containsOnly("alice", "");
    }

    @Test
    void shouldNotRememberAPasswordThatWasReplaced() {
        var before = plain("alice", "pencil");
        runThreads();
        port.change(access -> access.put(TestPassword.OTHER.user("alice")));

        var after = List.of(plain("alice", "pencil"), plain("alice", "other"), plain("alice", "pencil"));
        runThreads();
        port.pass(FailedLogins.DELAY_MILLIS);

        assertThat(outcome(before)).isEqualTo("user:alice");
        assertThat(after).map(SaslLoginTest::outcome).containsExactly(REFUSED, "user:alice", REFUSED);
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "OBSERVE"})
    void shouldTakeABadTokenForAnonymousButRefuseAWrongPassword(AccessMode mode) {
        port.change(access -> access.mode(mode));

        var logins = List.of(bearer("unknown"), scram("alice", TestPassword.OTHER));
        port.pass(FailedLogins.DELAY_MILLIS);

        assertThat(logins).map(SaslLoginTest::outcome).containsExactly("user:", REFUSED);
        assertThat(port.audit).hasSize(mode == AccessMode.OBSERVE ? 2 : 1);
    }

    @Test
    void shouldTakeSecretsFromTheNetworkOnlyOverTls() {
        port.from = new InetSocketAddress("192.0.2.1", 1);

        var inClear = List.of(plain("alice", "pencil"), scram("alice", TestPassword.PENCIL), bearer(TestUsers.TOKEN));
        tls = true;
        var secured = List.of(plain("alice", "pencil"), scram("alice", TestPassword.PENCIL), bearer(TestUsers.TOKEN));
        runThreads();
        port.pass(FailedLogins.DELAY_MILLIS);

        assertThat(inClear).map(SaslLoginTest::outcome).containsOnly(REFUSED);
        assertThat(secured).map(SaslLoginTest::outcome).containsOnly("user:alice");
        assertThat(port.audit).map(AuditEvent::detail).containsOnly("sent without TLS");
    }

    @Test
    void shouldPaceGuessesAndLetOtherAddressesIn() {
        var guesses = IntStream.range(0, 50)
                .mapToObj(count -> scram("alice", TestPassword.OTHER))
                .toList();
        var guessedRight = plain("alice", "pencil");
        port.from = new InetSocketAddress("127.0.0.2", 1);
        var other = scram("alice", TestPassword.PENCIL);

        port.pass(LoginEndpoint.TICK_MILLIS);
        runThreads();

        assertThat(port.audit).hasSize(FailedLogins.MOST_PER_ADDRESS + PasswordPace.PER_TICK);
        assertThat(guesses).map(SaslLoginTest::outcome).containsOnly(WAITING, REFUSED);
        assertThat(outcome(guessedRight)).isEqualTo(WAITING);
        assertThat(outcome(other)).isEqualTo("user:alice");
    }

    @ParameterizedTest
    @CsvSource({"bob,127.0.0.250", "alice,127.0.0.251"})
    void shouldNotQueueALoginBehindAFleetWithAnOutdatedPassword(String fleetUser, String newHost) {
        for (int round = 0; round < 2; round++) {
            IntStream.range(0, 100).forEach(tick -> port.pass(LoginEndpoint.TICK_MILLIS));
            for (int host = 1; host <= 250; host++) {
                port.from = new InetSocketAddress("127.0.0." + host, 1);
                assertThat(outcome(scram(fleetUser, TestPassword.OTHER))).isEqualTo(WAITING);
            }
        }
        port.from = new InetSocketAddress(newHost, 2);
        var good = scram("alice", TestPassword.PENCIL);

        port.pass(LoginEndpoint.TICK_MILLIS);

        assertThat(outcome(good)).isEqualTo("user:alice");
        assertThat(port.activity.findings())
                .map(finding -> finding.event().label())
                .containsExactly("failed_logins");
    }

    @Test
    void shouldLetAFloodOfPasswordsDisplaceItself() {
        var flood = IntStream.range(0, ConnectionLogins.MOST_UNVERIFIED)
                .mapToObj(count -> plain("alice", "other"))
                .toList();
        port.from = new InetSocketAddress("127.0.0.2", 1);
        var good = plain("alice", "pencil");

        port.hashing.remove().run();
        port.hashing.remove().run();

        assertThat(outcome(good)).isEqualTo("user:alice");
        assertThat(flood).map(SaslLoginTest::outcome).containsOnlyOnce("OVERLOADED");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "\0alice\0",
                "bob\0alice\0pencil",
                "\0alice\0pencil\0",
                "n,,\1\1",
                "n,,\1auth=Bearer a\1auth=Bearer b\1\1",
                "p=tls-unique,,\1auth=Bearer a\1\1"
            })
    void shouldRefuseAMalformedMessage(String message) {
        for (SaslMechanism mechanism : SaslMechanism.values()) {
            assertThat(outcome(begin(mechanism).next(message.getBytes(UTF_8)))).isEqualTo("INVALID_REQUEST");
        }
    }

    @Test
    void shouldRefuseALongMessage() {
        assertThat(outcome(plain("alice", "x".repeat(SaslSecret.MOST_MESSAGE_BYTES))))
                .isEqualTo("INVALID_REQUEST");
    }

    @Test
    void shouldPassOverExtensionsAndHoldATokenToTheNameBesideIt() {
        String rest = ",\1host=b1\1auth=bearer " + TestUsers.TOKEN + "\1cluster=x\1\1";

        var own = begin(SaslMechanism.OAUTHBEARER).next(("n,a=alice" + rest).getBytes(UTF_8));
        var foreign = begin(SaslMechanism.OAUTHBEARER).next(("n,a=bob" + rest).getBytes(UTF_8));
        port.pass(FailedLogins.DELAY_MILLIS);

        assertThat(List.of(own, foreign)).map(SaslLoginTest::outcome).containsExactly("user:alice", REFUSED);
    }
}
