package io.thalweg.broker.transaction.coordinator;

import io.thalweg.broker.transaction.CoordinatorHash;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The owner of a sequence of transactions: a name that an application chooses, or {@code __member/MEMBER/GROUP} for a
 * member of a group. The constructor takes both forms, as describe and abort do.
 */
public record TransactionalId(String value) implements Comparable<TransactionalId> {
    public static final int MAX_BYTES = 512;

    private static final String MEMBER_PREFIX = "__member/";

    /** @throws IllegalArgumentException if the id is empty, too long or has control characters */
    public TransactionalId {
        int bytes = value.getBytes(StandardCharsets.UTF_8).length;
        if (bytes == 0 || bytes > MAX_BYTES) {
            throw new IllegalArgumentException(
                    "a transactional id must have 1 to " + MAX_BYTES + " bytes, but has " + bytes);
        }
        if (value.chars().anyMatch(Character::isISOControl)) {
            throw new IllegalArgumentException("a transactional id must not contain control characters");
        }
        if (value.startsWith(MEMBER_PREFIX) && separator(value) < 0) {
            throw reserved();
        }
    }

    /**
     * The id that a producer names in its requests.
     *
     * @throws IllegalArgumentException as the constructor, and if the name has the form of a member's id
     */
    public static TransactionalId named(String name) {
        if (name.startsWith(MEMBER_PREFIX)) {
            throw reserved();
        }
        return new TransactionalId(name);
    }

    /** @throws IllegalArgumentException if a part is empty, or the member id contains a slash */
    public static TransactionalId ofMember(String group, String memberId) {
        if (group.isEmpty() || !allowsMember(memberId)) {
            throw new IllegalArgumentException(
                    "a member that owns transactions needs a group name, and a member id without '/'");
        }
        return new TransactionalId(MEMBER_PREFIX + memberId + "/" + group);
    }

    /** Whether a member with this id can own transactions. */
    public static boolean allowsMember(String memberId) {
        return !memberId.isEmpty() && !memberId.contains("/");
    }

    /** The member that owns this id; null for a named id. */
    public @Nullable Member member() {
        if (!value.startsWith(MEMBER_PREFIX)) {
            return null;
        }
        int separator = separator(value);
        return new Member(value.substring(separator + 1), value.substring(MEMBER_PREFIX.length(), separator));
    }

    public record Member(String group, String memberId) {}

    /** The index of the coordinator partition. A member's id has the partition of its group. */
    public int coordinatorPartition(int partitions) {
        Member member = member();
        return CoordinatorHash.partition(member == null ? value : member.group(), partitions);
    }

    @Override
    public int compareTo(TransactionalId other) {
        return value.compareTo(other.value);
    }

    @Override
    public String toString() {
        return value;
    }

    /** The position of the slash between member id and group; negative unless both are present. */
    private static int separator(String value) {
        int slash = value.indexOf('/', MEMBER_PREFIX.length());
        return slash > MEMBER_PREFIX.length() && slash < value.length() - 1 ? slash : -1;
    }

    private static IllegalArgumentException reserved() {
        return new IllegalArgumentException(
                "transactional ids that begin with " + MEMBER_PREFIX + " are reserved for group members");
    }
}
