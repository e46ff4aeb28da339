package io.thalweg.system.doors;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.system.chaos.load.Topic;
import io.thalweg.system.doors.rig.KeyServer;
import io.thalweg.system.doors.rig.Load;
import io.thalweg.system.doors.rig.SecuredCluster;
import io.thalweg.system.doors.rig.SigningKey;
import io.thalweg.system.doors.rig.Stub;
import io.thalweg.system.doors.rig.Timing;
import io.thalweg.system.doors.rig.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Tokens of an OIDC issuer. A broker fetches keys at most every ten seconds, so the tests that make it fetch use
 * different brokers.
 */
abstract class JwtDoors {
    private static final String USER = "system:serviceaccount:shop:checkout";
    private static final Duration HOUR = Duration.ofHours(1);

    private final SecuredCluster cluster;
    private final KeyServer server;
    private final SigningKey key;

    JwtDoors(SecuredCluster cluster) {
        this.cluster = cluster;
        this.server = cluster.keyServer();
        this.key = server.key();
    }

    @Test
    void shouldRefuseTokensThatTheIssuerDidNotMakeForThisCluster() throws Exception {
        Map<String, Object> endless = claims();
        endless.remove("exp");
        Map<String, String> tokens = Map.of(
                "algorithm none", key.unsigned(claims()),
                "HS256", key.signWithPublicKey(claims()),
                "another key", new SigningKey(key.id(), server.retiring().pair()).sign(claims()),
                "another audience", with("aud", "other"),
                "another issuer", with("iss", "https://other.invalid"),
                "no exp", key.sign(endless),
                "expired", with("exp", Instant.now().minus(HOUR).getEpochSecond()),
                "not valid yet", with("nbf", Instant.now().plusSeconds(1_800).getEpochSecond()),
                "named admin", with("sub", "admin"));
        Timing.await("the issuer's keys", () -> cluster.stub().accepts(key.sign(claims())));

        Map<String, CompletableFuture<Verdict>> asked = new HashMap<>();
        tokens.forEach((what, token) -> asked.put(what, cluster.stub().present(token)));

        asked.forEach((what, verdict) ->
                assertThat(Timing.await(verdict).code()).as(what).isEqualTo(Status.Code.UNAUTHENTICATED));
    }

    /** The application's streams to the broker were opened under the key that goes. */
    @Test
    void shouldFollowARotationOfKeysUnderLoad() throws Exception {
        Stub broker = cluster.stub(2);
        SigningKey next = SigningKey.create("next");
        String old = server.retiring().sign(claims());
        Path tokenFile = cluster.files().write("jwt", old);
        Topic topic = cluster.topic("during-rotation", USER);
        try (ThalwegClient client = cluster.client(Credentials.tokenFile(tokenFile));
                Load load = new Load(client, topic)) {
            assertThat(broker.accepts(old)).isTrue();

            cluster.files().write("jwt", key.sign(claims()));
            server.rotateTo(next);

            Timing.await("the new key", () -> broker.accepts(next.sign(claims())));
            assertThat(broker.accepts(old)).as("a token of the withdrawn key").isFalse();
            load.finish();
            load.verify(client);
        }
    }

    @Test
    void shouldKeepItsKeysWhileTheKeyServerIsDown() {
        Stub broker = cluster.stub(3);
        String known = key.sign(claims());
        String ofUnknownKey = new SigningKey("unknown", key.pair()).sign(claims());
        Timing.await("the issuer's keys", () -> broker.accepts(known));

        server.setDown(true);
        try {
            Timing.await("a fetch that fails", () -> {
                assertThat(broker.accepts(ofUnknownKey)).isFalse();
                return server.dropped() > 0
                        && cluster.brokers()
                                .broker(3)
                                .said()
                                .lines()
                                .anyMatch(line -> line.contains("Cannot read the issuer's keys"));
            });

            assertThat(broker.accepts(known)).isTrue();
            assertThat(broker.accepts(with("sub", "never-seen-before"))).isTrue();
        } finally {
            server.setDown(false);
        }
    }

    private String with(String claim, Object value) {
        Map<String, Object> claims = claims();
        claims.put(claim, value);
        return key.sign(claims);
    }

    private static Map<String, Object> claims() {
        return KeyServer.claims(USER, HOUR);
    }
}
