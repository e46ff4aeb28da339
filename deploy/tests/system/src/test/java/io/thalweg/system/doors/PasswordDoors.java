package io.thalweg.system.doors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.proto.v1.LoginResponse;
import io.thalweg.system.chaos.load.Topic;
import io.thalweg.system.doors.rig.Load;
import io.thalweg.system.doors.rig.Login;
import io.thalweg.system.doors.rig.SecuredCluster;
import io.thalweg.system.doors.rig.Stub;
import io.thalweg.system.doors.rig.Timing;
import io.thalweg.system.doors.rig.Verdict;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The SCRAM exchange: what it tells of users, and what a recording of it is worth. */
abstract class PasswordDoors {
    private static final String PASSWORD = "correct horse battery staple";

    private final SecuredCluster cluster;
    private final Stub stub;

    PasswordDoors(SecuredCluster cluster) {
        this.cluster = cluster;
        this.stub = cluster.stub();
    }

    @Test
    void shouldNotTellWhetherAUserExists() throws Exception {
        create("known-person");
        Login known = new Login(stub, "known-person");
        Login unknown = new Login(stub, "unknown-person");
        Login elsewhere = new Login(cluster.stub(2), "unknown-person");

        long begin = System.nanoTime();
        List<CompletableFuture<Verdict>> ends = Stream.of(known, unknown, elsewhere)
                .map(login -> login.finish(login.wrongProof()).end())
                .toList();
        List<CompletableFuture<Double>> millis = ends.stream()
                .map(end -> end.thenApply(verdict -> Timing.millisSince(begin)))
                .toList();

        assertThat(unknown.salt()).hasSameSizeAs(known.salt()).isEqualTo(elsewhere.salt());
        assertThat(unknown.iterations()).isEqualTo(known.iterations());
        assertThat(ends.stream().map(Timing::await).distinct())
                .extracting(Verdict::summary)
                .containsExactly(CredentialDoors.INVALID);
        assertThat(millis)
                .map(Timing::await)
                .allSatisfy(each -> assertThat(each).isGreaterThan(950));
        Timing.atMost(
                "ms between the refusals of a known and an unknown user",
                Math.abs(millis.get(0).join() - millis.get(1).join()),
                50);
    }

    @Test
    void shouldRefuseARecordedExchange() throws Exception {
        create("recorded-person");
        Login recorded = new Login(stub, "recorded-person");
        String proof = recorded.proof(PASSWORD, recorded.nonce());
        String session =
                LoginResponse.parseFrom(recorded.finish(proof).answer()).getSessionToken();
        Login second = new Login(stub, "recorded-person");
        Login third = new Login(stub, "recorded-person");

        Map<String, CompletableFuture<Verdict>> replays = Map.of(
                "both messages",
                        new Login(stub, "recorded-person").finish(proof).end(),
                "the old proof under the new nonce",
                        second.finish(proof.replace(recorded.nonce(), second.nonce()))
                                .end(),
                "a right proof under the old nonce",
                        third.finish(third.proof(PASSWORD, recorded.nonce())).end(),
                "the session token on another broker", cluster.stub(2).present(session));

        assertThat(stub.accepts(session)).isTrue();
        replays.forEach((what, verdict) ->
                assertThat(Timing.await(verdict).code()).as(what).isEqualTo(Status.Code.UNAUTHENTICATED));
    }

    @Test
    void shouldLogAnApplicationInOnEveryBroker() throws Exception {
        create("working-person");
        Topic topic = cluster.topic("by-password", "working-person");
        try (ThalwegClient client = cluster.client(Credentials.password("working-person", PASSWORD));
                Load load = new Load(client, topic)) {
            load.finish();
            load.verify(client);
        }
    }

    private void create(String user) {
        cluster.admin()
                .access()
                .createUser(NewUser.named(user).password(PASSWORD))
                .join();
        cluster.awaitChanges();
    }
}
