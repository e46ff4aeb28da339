package io.thalweg.broker.group.classic;

import static io.thalweg.broker.group.classic.Coordinator.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.group.OpaqueBytes;
import io.thalweg.broker.group.classic.ClassicAnswer.Joined;
import io.thalweg.broker.group.classic.ClassicAnswer.Peer;
import io.thalweg.broker.group.classic.ClassicAnswer.Synced;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** What the members of one group were told, in order, and the rules that it must obey. */
final class WalkHistory {
    private final Map<Integer, String> protocols = new HashMap<>();
    private final Map<Integer, Set<String>> peers = new HashMap<>();
    private final Map<Integer, Long> assignments = new HashMap<>();
    private final Set<String> out = new HashSet<>();
    private final Set<String> members = new HashSet<>();
    private int earlierGenerations;
    private int highest;

    /** A leader's assignment for one member. The stamp is that of its request. */
    static OpaqueBytes share(int generation, long stamp, Peer member) {
        return bytes(generation + " " + stamp + " " + name(member.memberId(), member.instanceId()));
    }

    private static String name(String memberId, String instanceId) {
        return instanceId.isEmpty() ? memberId : instanceId;
    }

    void joined(Joined joined, List<String> offered) {
        assertThat(joined.generation()).as("generations never go back").isGreaterThanOrEqualTo(highest);
        highest = joined.generation();
        served(joined.memberId(), highest);
        assertThat(offered).contains(joined.protocol());
        assertThat(protocols.computeIfAbsent(highest, first -> joined.protocol()))
                .isEqualTo(joined.protocol());
        assertThat(joined.members().isEmpty()).isEqualTo(!joined.leader().equals(joined.memberId()));
        if (!joined.members().isEmpty()) {
            Set<String> names = new HashSet<>();
            joined.members().forEach(peer -> names.add(name(peer.memberId(), peer.instanceId())));
            assertThat(names).as("one process for an instance id").hasSameSizeAs(joined.members());
            assertThat(peers.computeIfAbsent(highest, first -> names))
                    .as("one set of members")
                    .isEqualTo(names);
        }
    }

    void synced(ClassicIdentity member, int generation, Synced synced) {
        served(member.memberId(), generation);
        String share = new String(synced.assignment().toArray(), StandardCharsets.UTF_8);
        assertThat(share).startsWith(generation + " ").endsWith(" " + name(member.memberId(), member.instanceId()));
        long stamp = Long.parseLong(share.substring(share.indexOf(' ') + 1, share.lastIndexOf(' ')));
        assertThat(assignments.computeIfAbsent(generation, first -> stamp))
                .as("one assignment")
                .isEqualTo(stamp);
    }

    /** A request of that member was taken. */
    void served(String memberId, int generation) {
        assertThat(generation).as("only the newest generation is served").isEqualTo(highest);
        assertThat(out).as("nobody comes back").doesNotContain(memberId);
        members.add(memberId);
    }

    /** The group was deleted. Its generations may repeat, but none of its members may be served again. */
    void deleted() {
        out.addAll(members);
        earlierGenerations += assignments.size();
        protocols.clear();
        peers.clear();
        assignments.clear();
        highest = 0;
    }

    /** The member left, or was told that it is unknown or fenced. */
    void out(String memberId) {
        out.add(memberId);
    }

    int generations() {
        return earlierGenerations + assignments.size();
    }
}
