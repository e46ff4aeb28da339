package io.thalweg.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.client.api.admin.group.GroupStatus;
import io.thalweg.client.api.admin.group.MemberStall;
import io.thalweg.client.fake.FakeCluster;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The admin calls for stalled members. Like a released broker, the fake one has no RemoveMember. */
@Timeout(60)
final class GroupStatusTest {
    private static FakeCluster cluster;
    private static ThalwegClient client;

    @BeforeAll
    static void start() throws Exception {
        cluster = FakeCluster.start(1);
        client = cluster.client().connect();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void shouldReturnTheStallsBesideTheDescription() {
        GroupStatus status = client.admin().describeGroupStatus("billing").join();

        assertThat(status.description().members()).hasSize(2);
        assertThat(status.stalls())
                .isEqualTo(Map.of(
                        "stalled",
                        new MemberStall(MemberStall.Cause.NOT_POLLING, Duration.ofSeconds(31), "thread main")));
    }

    @Test
    void shouldNameAMethodThatTheBrokerLacks() {
        assertThatThrownBy(() ->
                        client.admin().removeGroupMember("billing", "stalled").join())
                .hasMessageContainingAll("RemoveMember", "upgrade");
    }
}
