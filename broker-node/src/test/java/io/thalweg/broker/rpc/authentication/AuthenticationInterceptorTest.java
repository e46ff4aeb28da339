package io.thalweg.broker.rpc.authentication;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.health.v1.HealthGrpc;
import io.thalweg.broker.security.authentication.FailedLogins;
import io.thalweg.broker.security.authentication.TestUsers;
import io.thalweg.broker.security.authentication.jwt.TestIssuer;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.proto.v1.AccessServiceGrpc;
import io.thalweg.proto.v1.FetchServiceGrpc;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class AuthenticationInterceptorTest {

    private static final String WRONG = TestPort.ALICE.replace("5a", "5b");
    private static final String JWT = "Bearer " + TestIssuer.FIRST.token(1_000);
    private static final String INVALID = "UNAUTHENTICATED{cause=invalid, unanswered=0}";

    private final TestPort port = new TestPort();

    @ParameterizedTest
    @EnumSource
    void shouldNameTheCallerInEveryMode(AccessMode mode) {
        port.change(access -> access.mode(mode));

        assertThat(port.fetch(TestPort.ALICE).heard()).containsExactly("alice");
        assertThat(port.fetch("bearer " + TestUsers.ADMIN_SECRET).heard()).containsExactly("admin");
    }

    @ParameterizedTest
    @EnumSource
    void shouldNeedACredentialInEveryModeOnABrokerThatIsNotInsecure(AccessMode mode) {
        TestPort reachable = new TestPort(true);
        reachable.change(access -> access.mode(mode));

        assertThat(reachable.fetch().end()).startsWith("UNAUTHENTICATED");
        assertThat(reachable.connections.needsCredential()).isTrue();
        assertThat(reachable.fetch(TestPort.ALICE).heard()).containsExactly("alice");
    }

    @Test
    void shouldRefuseAllButHealthAtOnceWithoutACredential() {
        assertThat(port.fetch().end()).isEqualTo("UNAUTHENTICATED{cause=missing, unanswered=0}");
        assertThat(port.call(HealthGrpc.getCheckMethod()).heard()).containsExactly("anonymous");
    }

    @Test
    void shouldRefuseBadHeadersAfterASecondAndAuditNoSecret() {
        var calls = List.of(
                port.fetch(WRONG),
                port.fetch(TestUsers.TOKEN),
                port.fetch("Bearer "),
                port.fetch(TestPort.ALICE, TestPort.ALICE));

        port.pass(999);
        assertThat(calls).allMatch(call -> call.end().equals("open"));
        port.pass(1);
        assertThat(calls)
                .allMatch(call -> call.end().equals(INVALID) && call.heard().isEmpty());
        assertThat(port.audit).hasSize(4).asString().doesNotContain("5a5a", "5b5b");
    }

    @ParameterizedTest
    @CsvSource({"OPEN, 0", "OBSERVE, 1"})
    void shouldTakeABadCredentialForNoneButNotToManageAccess(AccessMode mode, int audited) {
        port.change(access -> access.mode(mode));

        assertThat(port.fetch(WRONG).heard()).containsExactly("anonymous");
        assertThat(port.audit).hasSize(audited);
        var managing = port.call(AccessServiceGrpc.getCreateUserMethod(), WRONG);
        port.pass(1_000);
        assertThat(managing.end()).isEqualTo(INVALID);
    }

    @Test
    void shouldNotCountACredentialThatCrossedTheNetworkInPlaintext() {
        port.change(access -> access.mode(AccessMode.OBSERVE));
        port.from = new InetSocketAddress("192.0.2.1", 1);

        assertThat(port.fetch(TestPort.ALICE).heard()).containsExactly("anonymous");
    }

    @Test
    void shouldAdmitASecretThatReachesTheBrokerDuringTheDelay() {
        var early = port.fetch("Bearer " + "n".repeat(32));

        port.admin.replace("n".repeat(32));
        port.pass(1_000);

        assertThat(early.heard()).containsExactly("admin");
    }

    @Test
    void shouldHoldFewOfAFloodAndAdmitAGoodTokenFromItsAddress() {
        long held = IntStream.range(0, 200)
                .filter(count -> port.fetch(WRONG).end().equals("open"))
                .count();

        assertThat(held).isEqualTo(FailedLogins.MOST_PER_ADDRESS);
        assertThat(port.fetch(TestPort.ALICE).heard()).containsExactly("alice");
    }

    @Test
    void shouldVerifyASignatureOnceAndNotOnTheCallingThread() {
        var call = port.fetch(JWT);
        call.client().onReady();
        call.client().onHalfClose();
        assertThat(call.heard()).isEmpty();

        port.verifying.remove().run();

        assertThat(call.heard()).containsExactly(TestIssuer.USER, "ready", "half close");
        assertThat(port.fetch(JWT).heard()).containsExactly(TestIssuer.USER);
    }

    @Test
    void shouldNotStartACallThatWasCancelledWhileItWaited() {
        var call = port.fetch(JWT);
        call.client().onCancel();

        port.verifying.remove().run();

        assertThat(call.heard()).isEmpty();
    }

    @Test
    void shouldVerifyANewJwtAheadOfAFloodFromItsAddress() {
        var flood = IntStream.range(0, 300)
                .mapToObj(count -> port.fetch("Bearer a.b.c"))
                .toList();
        port.from = new InetSocketAddress("127.0.0.1", 2);
        var good = port.fetch(JWT);
        assertThat(port.verifying).hasSize(AuthenticationInterceptor.MOST_UNVERIFIED);

        port.verifying.remove().run();
        port.verifying.remove().run();

        assertThat(good.heard()).containsExactly(TestIssuer.USER);
        assertThat(flood.get(299).end()).startsWith("OVERLOADED");
    }

    @Test
    void shouldKeepTheFailureOfAServiceFromTheThreadThatStartsIt() {
        var call = port.serve(
                FetchServiceGrpc.getFetchStreamMethod(),
                (started, headers) -> {
                    throw new IllegalStateException("meant by the test");
                },
                JWT);

        port.verifying.remove().run();

        assertThat(call.end()).isEqualTo("INTERNAL{}");
    }
}
