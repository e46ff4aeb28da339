package io.thalweg.metadata.quorum;

import java.util.Collections;
import java.util.List;

/** The result of comparing one voter's digest with the digests that the other voters have at the same index. */
public enum DigestVote {
    /** A majority has this voter's digest. */
    CONFIRMED,
    /** A majority agrees on another digest. The members of that majority cannot be outvoted at this index. */
    OUTVOTED,
    /** A voter has another digest, and no digest has a majority. */
    DISPUTED,
    /** Too few voters have responded, and none differs. */
    UNKNOWN;

    /**
     * @param voters the size of the voter set, including this voter and those that have not responded
     * @param others one digest for each other voter that has responded
     */
    public static DigestVote of(int voters, long own, List<Long> others) {
        int agreeing = Collections.frequency(others, own);
        if (2 * (agreeing + 1) > voters) {
            return CONFIRMED;
        }
        if (others.stream().anyMatch(digest -> 2 * Collections.frequency(others, digest) > voters)) {
            return OUTVOTED;
        }
        return agreeing < others.size() ? DISPUTED : UNKNOWN;
    }
}
