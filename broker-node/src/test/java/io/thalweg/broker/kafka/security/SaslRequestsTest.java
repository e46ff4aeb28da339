package io.thalweg.broker.kafka.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.kafka.KafkaListener;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.authentication.FailedLogins;
import io.thalweg.broker.security.authentication.jwt.TestIssuer;
import io.thalweg.broker.security.authentication.sasl.SaslMechanism;
import io.thalweg.broker.security.authentication.scram.TestPassword;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.User;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import thalweg.shaded.kafka.common.message.ProduceResponseData;
import thalweg.shaded.kafka.common.protocol.ApiKeys;

/** The life of a connection, from its log-in to the end of its credential. */
final class SaslRequestsTest {

    private static final User ALICE = TestPassword.PENCIL.user("alice");

    private ScriptedPort port = new ScriptedPort();

    @BeforeEach
    void enforce() {
        port.access.change(access -> access.mode(AccessMode.ENFORCE).put(ALICE));
    }

    private SaslHandshakeResponseData handshake(String mechanism, int version) {
        port.send(new SaslHandshakeRequestData().setMechanism(mechanism), version);
        return port.receive(new SaslHandshakeResponseData(), version);
    }

    private void authenticate(String message) {
        port.send(new SaslAuthenticateRequestData().setAuthBytes(message.getBytes(UTF_8)), 1);
    }

    private SaslAuthenticateResponseData outcome() {
        return port.receive(new SaslAuthenticateResponseData(), 1);
    }

    private void showPassword(String password) {
        handshake("PLAIN", 1);
        authenticate("\0alice\0" + password);
    }

    private void showJwt(long expiresSeconds) {
        handshake("OAUTHBEARER", 1);
        authenticate("n,,\1auth=Bearer " + TestIssuer.FIRST.token(expiresSeconds) + "\1\1");
    }

    private void heartbeat() {
        port.send(new HeartbeatRequestData(), 0);
    }

    @Test
    void shouldLetAPasswordCountWithoutEndAndAllowLargeFramesThen() {
        int before = port.connection.maxFrameBytes(ApiKeys.PRODUCE.id, (short) 3);
        int forLogin = port.connection.maxFrameBytes(ApiKeys.SASL_AUTHENTICATE.id, (short) 2);

        showPassword("pencil");
        port.passLoginTime();
        port.pass(Integer.MAX_VALUE);
        heartbeat();

        assertThat(outcome().sessionLifetimeMs()).isZero();
        assertThat(port.served).containsExactly("alice");
        assertThat(before).isEqualTo(1 << 10);
        assertThat(forLogin).isEqualTo(32 << 10);
        assertThat(port.connection.maxFrameBytes(ApiKeys.PRODUCE.id, (short) 3)).isEqualTo(100 << 20);
        assertThat(port.connection.maxFrameBytes(ApiKeys.HEARTBEAT.id, (short) 0))
                .isEqualTo(16 << 20);
    }

    @ParameterizedTest
    @EnumSource(AccessMode.class)
    void shouldRequireAValidLoginOnASaslListenerInEveryMode(AccessMode mode) {
        port.access.change(access -> access.mode(mode));
        port.listener = new KafkaListener("kafka.a", List.of(SaslMechanism.OAUTHBEARER), true, false);

        heartbeat();
        assertThat(port.receive(new HeartbeatResponseData(), 0).errorCode())
                .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED.code());
        assertThat(port.connection.maxFrameBytes(ApiKeys.PRODUCE.id, (short) 3)).isEqualTo(1 << 10);
        handshake("OAUTHBEARER", 1);
        authenticate("n,,\1auth=Bearer wrong\1\1");
        port.pass(FailedLogins.DELAY_MILLIS);

        assertThat(outcome().errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
        assertThat(port.served).isEmpty();
    }

    @Test
    void shouldEnforceAccessOnAListenerWithoutSasl() {
        port.listener = new KafkaListener("kafka.a", List.of(), false, false);

        heartbeat();

        assertThat(port.receive(new HeartbeatResponseData(), 0).errorCode())
                .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED.code());
        assertThat(handshake("PLAIN", 1).errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
        assertThat(port.served).isEmpty();
    }

    @Test
    void shouldOfferOnlyTheMechanismsOfTheListener() {
        port.listener = new KafkaListener("kafka.a", List.of(SaslMechanism.SCRAM_SHA_512), true, true);

        SaslHandshakeResponseData response = handshake("PLAIN", 1);

        assertThat(response.errorCode()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        assertThat(response.mechanisms()).containsExactly("SCRAM-SHA-512");
    }

    @ParameterizedTest
    @CsvSource({"true, NONE", "false, SASL_AUTHENTICATION_FAILED"})
    void shouldAcceptARemoteLoginWithoutTlsOnlyIfTheListenerAllowsIt(boolean allowed, Errors expected) {
        port = new ScriptedPort(InetSocketAddress.createUnresolved("client.example", 1));
        enforce();
        port.listener = new KafkaListener("kafka.a", List.of(SaslMechanism.PLAIN), true, allowed);

        showPassword("pencil");
        port.pass(FailedLogins.DELAY_MILLIS);

        assertThat(outcome().errorCode()).isEqualTo(expected.code());
    }

    @Test
    void shouldTellAWrongPasswordLateAndEndTheConnection() {
        showPassword("other");
        assertThat(port.answers).isEmpty();

        port.pass(FailedLogins.DELAY_MILLIS);

        assertThat(outcome().errorCode()).isEqualTo(Errors.SASL_AUTHENTICATION_FAILED.code());
        assertThat(port.closed).isTrue();
        assertThat(port.access.audited)
                .map(event -> event.action() + " " + event.outcome())
                .containsExactly("KafkaSaslAuthenticate LOGIN_FAILED");
    }

    @Test
    void shouldTakeBareMessagesAfterTheFirstVersionOfTheHandshake() {
        String first = "n,,n=alice,r=x";
        handshake("SCRAM-SHA-256", 0);

        port.sendFrame(UTF_8.encode(first));
        port.sendFrame(UTF_8.encode(TestPassword.PENCIL.clientFinal(
                first, UTF_8.decode(port.answers.remove()).toString())));
        heartbeat();

        assertThat(UTF_8.decode(port.answers.remove()).toString()).startsWith("v=");
        assertThat(port.receive(new HeartbeatResponseData(), 0).errorCode()).isZero();
        assertThat(port.served).containsExactly("alice");
    }

    @Test
    void shouldNotAnswerABareMessageThatFails() {
        handshake("PLAIN", 0);

        port.sendFrame(ByteBuffer.wrap("\0alice\0other".getBytes(UTF_8)));
        port.pass(FailedLogins.DELAY_MILLIS);

        assertThat(port.answers).isEmpty();
        assertThat(port.closed).isTrue();
    }

    @Test
    void shouldNameTheMechanismsToWhoWantsAnother() {
        SaslHandshakeResponseData answer = handshake("GSSAPI", 1);

        assertThat(answer.errorCode()).isEqualTo(Errors.UNSUPPORTED_SASL_MECHANISM.code());
        assertThat(answer.mechanisms()).containsExactly("PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", "OAUTHBEARER");
        assertThat(port.closed).isTrue();
    }

    @Test
    void shouldRefuseAMessageWithoutAHandshake() {
        authenticate("\0alice\0pencil");

        assertThat(outcome().errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
        assertThat(port.closed).isTrue();
    }

    @ParameterizedTest
    @EnumSource(AccessMode.class)
    void shouldServeNothingInTheMiddleOfALogIn(AccessMode mode) {
        port.access.change(access -> access.mode(mode));
        handshake("PLAIN", 1);

        heartbeat();

        assertThat(port.served).isEmpty();
        assertThat(port.closed).isTrue();
    }

    @Test
    void shouldRefuseAnonymousRequestsUntilTheTimeForALogInIsOver() {
        heartbeat();
        assertThat(port.closed).isFalse();

        port.passLoginTime();

        assertThat(port.receive(new HeartbeatResponseData(), 0).errorCode())
                .isEqualTo(Errors.GROUP_AUTHORIZATION_FAILED.code());
        assertThat(port.served).isEmpty();
        assertThat(port.closed).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"OPEN", "OBSERVE"})
    void shouldServeAnonymousUntilTheModeIsEnforce(AccessMode mode) {
        port.access.change(access -> access.mode(mode));
        port.passLoginTime();
        heartbeat();
        port.pass(1);
        assertThat(port.access.audited)
                .map(AuditEvent::outcome)
                .hasSize(mode == AccessMode.OBSERVE ? 1 : 0)
                .allMatch(AuditEvent.Outcome.WOULD_REFUSE::equals);
        assertThat(port.closed).isFalse();

        port.access.change(access -> access.mode(AccessMode.ENFORCE));
        port.pass(1);

        assertThat(port.served).containsExactly("");
        assertThat(port.closed).isTrue();
    }

    @Test
    void shouldNotLogInAConnectionThatWasServedWithout() {
        port.access.change(access -> access.mode(AccessMode.OPEN));
        heartbeat();
        port.answers.clear();

        assertThat(handshake("PLAIN", 1).errorCode()).isEqualTo(Errors.ILLEGAL_SASL_STATE.code());
    }

    @Test
    void shouldLastAsLongAsTheNewestCredential() {
        showJwt(100);
        assertThat(outcome().sessionLifetimeMs()).isEqualTo(100_000);
        port.pass(90_000);

        showJwt(200);
        port.pass(109_999);

        assertThat(outcome().sessionLifetimeMs()).isEqualTo(110_000);
        assertThat(port.closed).isFalse();
        port.pass(1);
        assertThat(port.closed).isTrue();
    }

    @Test
    void shouldEndAConnectionThatLogsInAgainAsAnotherUser() {
        showJwt(100);
        port.answers.clear();

        showPassword("pencil");

        assertThat(port.answers).isEmpty();
        assertThat(port.closed).isTrue();
    }

    @ParameterizedTest
    @EnumSource(AccessMode.class)
    void shouldAnswerWhatAProducerHasSentAndTakeNoMoreAfterANewPassword(AccessMode mode) {
        port.access.change(access -> access.mode(mode));
        showPassword("pencil");
        port.answers.clear();
        port.send(new ProduceRequestData(), 3);

        port.access.change(access -> access.put(new User("alice", false, false, ALICE.verifiers(), 2)));

        assertThat(port.send(new ProduceRequestData(), 3))
                .as("taken before any timer has run")
                .isFalse();
        assertThat(port.connection.admission().principal().isAnonymous()).isTrue();
        assertThat(port.closed).isFalse();
        port.stored.complete(new ProduceResponseData());
        port.pass(0);
        assertThat(port.answers).hasSize(1);
        assertThat(port.closed).isTrue();
    }
}
