package io.thalweg.metadata.quorum;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.apply.ClusterFixture;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.model.VoterPeer;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ImageCheckTest {
    private static final int INDEX = 9;

    /** Each other voter is silent (-), or has the history of a letter up to an index. This voter has a9. */
    @ParameterizedTest
    @CsvSource({
        "'', CONFIRMED, 9",
        "a9 -, CONFIRMED, 9",
        "a9 b9, CONFIRMED, 9",
        "b9 a7, CONFIRMED, 7",
        "a8 a2, CONFIRMED, 8",
        "b9 b9, OUTVOTED, 9",
        "b8 b7, OUTVOTED, 7",
        "b9 c9, DISPUTED, 9",
        "b8 -, DISPUTED, 8",
        "b9, DISPUTED, 9",
        "- -, UNKNOWN, 9",
        "a9 - - -, UNKNOWN, 9",
        "a9 b9 b9, DISPUTED, 9",
        "b9 b9 - -, DISPUTED, 9",
        "a9 b9 b8 b9, OUTVOTED, 8"
    })
    void shouldLetOnlyAMajorityAtOneIndexDecide(String others, DigestVote vote, long index) {
        List<String> voters = others.isEmpty() ? List.of() : List.of(others.split(" "));
        List<VoterPeer> peers = IntStream.rangeClosed(1, voters.size())
                .mapToObj(id -> new VoterPeer(id + "-00000000", new Voter(id, "host", 1, 2)))
                .toList();
        ClusterImage own = image('a', INDEX);

        ImageCheck check = ImageCheck.run(own, peers, (peer, asked) -> {
            String voter = voters.get(peer.brokerId() - 1);
            if (voter.equals("-")) {
                return null;
            }
            ClusterImage image = image(voter.charAt(0), Math.min(asked, voter.charAt(1) - '0'));
            return new Command.Digest(image.index(), image.digest());
        });

        assertThat(check)
                .isEqualTo(new ImageCheck(
                        vote, new Command.Digest(index, image('a', index).digest())));
    }

    private static ClusterImage image(char history, long index) {
        ClusterFixture cluster = new ClusterFixture();
        while (cluster.image().index() < index) {
            cluster.apply(new Command.Tick(1_000L * history + cluster.image().index(), List.of()));
        }
        return cluster.image();
    }
}
