package io.thalweg.metadata.quorum;

import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.VoterPeer;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One comparison of a voter's image with those of the other voters.
 *
 * @param own this voter's digest at the index that decided the vote
 */
public record ImageCheck(DigestVote vote, Command.Digest own) {

    /** Asks another voter for its digest. */
    @FunctionalInterface
    public interface Peers {

        /** The voter's digest at the index, or at its newest index if that is lower; null if it has none to give. */
        Command.@Nullable Digest digestOf(VoterPeer voter, long index);
    }

    /**
     * Begins at the image's index. Voters apply an entry at different times, so an undecided vote is repeated at the
     * index of the next voter that is behind.
     */
    public static ImageCheck run(ClusterImage image, List<VoterPeer> others, Peers peers) {
        ImageCheck result = new ImageCheck(DigestVote.UNKNOWN, new Command.Digest(image.index(), image.digest()));
        long index = image.index();
        for (int round = 0; round <= others.size(); round++) {
            Long own = image.digestAt(index);
            if (own == null) {
                break;
            }
            long asked = index;
            List<Command.Digest> responses = others.stream()
                    .map(voter -> peers.digestOf(voter, asked))
                    .filter(Objects::nonNull)
                    .toList();
            List<Long> hashes = responses.stream()
                    .filter(response -> response.imageIndex() == asked)
                    .map(Command.Digest::hash)
                    .toList();
            DigestVote vote = DigestVote.of(others.size() + 1, own, hashes);
            if (vote != DigestVote.UNKNOWN) {
                result = new ImageCheck(vote, new Command.Digest(asked, own));
            }
            index = responses.stream()
                    .mapToLong(Command.Digest::imageIndex)
                    .filter(lower -> lower < asked)
                    .max()
                    .orElse(0);
            if (vote == DigestVote.CONFIRMED || vote == DigestVote.OUTVOTED || index == 0) {
                break;
            }
        }
        return result;
    }
}
