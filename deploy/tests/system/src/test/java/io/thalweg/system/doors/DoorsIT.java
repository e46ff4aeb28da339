package io.thalweg.system.doors;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.system.chaos.network.Listener;
import io.thalweg.system.doors.rig.SecuredCluster;
import io.thalweg.system.doors.rig.StalledHandshakes;
import io.thalweg.system.doors.rig.Timing;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tries every door of one secured cluster. Each group has users and topics of its own, and can run alone. The brokers'
 * logs stay in the printed folder if a test fails.
 */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
final class DoorsIT {
    private static final Map<Listener, Integer> STALLED =
            Map.of(Listener.CLIENT, Timing.flood(2_000), Listener.PEER, 20, Listener.RAFT, 20);
    private static final Map<Listener, CompletableFuture<LongSummaryStatistics>> LIVES = new HashMap<>();

    private static @Nullable SecuredCluster shared;

    /** The handshakes stall while the first groups use the same broker, which shows that they harm nobody. */
    @BeforeAll
    static void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path folder) throws Exception {
        System.out.println("doors: brokers are in " + folder);
        shared = new SecuredCluster(folder);
        for (Map.Entry<Listener, Integer> port : STALLED.entrySet()) {
            LIVES.put(port.getKey(), StalledHandshakes.open(cluster().port(port.getKey()), port.getValue()));
        }
    }

    @AfterAll
    static void stop() {
        if (shared != null) {
            shared.close();
        }
    }

    private static SecuredCluster cluster() {
        return requireNonNull(shared);
    }

    @Nested
    @Order(1)
    final class Ports extends PortDoors {
        Ports() {
            super(cluster());
        }
    }

    @Nested
    final class Users extends CredentialDoors {
        Users() {
            super(cluster());
        }
    }

    @Nested
    final class Passwords extends PasswordDoors {
        Passwords() {
            super(cluster());
        }
    }

    @Nested
    final class Revocation extends RevocationDoors {
        Revocation() {
            super(cluster());
        }
    }

    @Nested
    @Order(2)
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    final class Rules extends RuleDoors {
        Rules() {
            super(cluster());
        }
    }

    @Nested
    final class Renewal extends RenewalDoors {
        Renewal() {
            super(cluster());
        }
    }

    /** Late, so that the ten seconds which a broker leaves between two fetches of keys have passed. */
    @Nested
    @Order(Order.DEFAULT + 1)
    final class Jwt extends JwtDoors {
        Jwt() {
            super(cluster());
        }
    }

    @Nested
    @Order(Order.DEFAULT + 2)
    final class Limits extends LimitDoors {
        Limits() {
            super(cluster());
        }

        @ParameterizedTest
        @EnumSource(names = {"CLIENT", "PEER", "RAFT"})
        void shouldCloseStalledHandshakes(Listener port) {
            LongSummaryStatistics lives = Timing.await(requireNonNull(LIVES.get(port)));

            assertThat((int) lives.getCount()).as("closed connections").isEqualTo(STALLED.get(port));
            Timing.atMost("ms until a stalled handshake is closed, " + port, (double) lives.getMax(), 12_000);
        }
    }

    /** Last, so that it sees the traces of all others. */
    @Nested
    @Order(Order.DEFAULT + 3)
    @TestInstance(TestInstance.Lifecycle.PER_CLASS)
    final class Traces extends TraceDoors {
        Traces() {
            super(cluster());
        }
    }
}
