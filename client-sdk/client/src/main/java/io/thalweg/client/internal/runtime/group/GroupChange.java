package io.thalweg.client.internal.runtime.group;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import java.util.Set;

/** What the polling thread must learn about the membership. */
public sealed interface GroupChange {
    /** The member owns exactly these from now on; confirm when what is missing has been given up. */
    record Assigned(long memberEpoch, Set<TopicPartition> owned) implements GroupChange {}

    /** The membership ended; everything may belong to others. Call {@code rejoin} after giving it up. */
    record Lost() implements GroupChange {}

    /** The member has left because it did not poll; everything may belong to others. A new member must replace it. */
    record Abandoned() implements GroupChange {}

    /** The group refuses the member for good: everything may belong to others, and it does not join again by itself. */
    record Refused(ThalwegException cause) implements GroupChange {}
}
