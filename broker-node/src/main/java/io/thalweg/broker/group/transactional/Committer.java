package io.thalweg.broker.group.transactional;

import io.thalweg.broker.group.MemberId;
import io.thalweg.broker.group.classic.ClassicIdentity;

/** The group member on whose behalf a transaction commits offsets. */
public sealed interface Committer {
    /** No member is named. Unlike a plain commit, this is accepted while the group has members. */
    record Anyone() implements Committer {}

    /** A member of the native protocol, checked as for a plain commit. */
    record Native(MemberId member, long memberEpoch) implements Committer {}

    /**
     * The fields of a TxnOffsetCommit request, for a member of the classic or the consumer protocol. With an empty
     * member id, no instance id and a negative generation, it counts as {@link Anyone}.
     */
    record Kafka(ClassicIdentity identity, int generationOrEpoch) implements Committer {}
}
