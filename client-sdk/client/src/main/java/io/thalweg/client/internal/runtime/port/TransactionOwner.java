package io.thalweg.client.internal.runtime.port;

/** Who runs a sequence of transactions. */
public sealed interface TransactionOwner {
    /** A producer with a transactional id that the application chose. */
    record Named(String transactionalId) implements TransactionOwner {
        @Override
        public String toString() {
            return "transactional id " + transactionalId;
        }
    }

    /** A member of a group, for as long as it is a member. */
    record Member(String group, String memberId) implements TransactionOwner {
        @Override
        public String toString() {
            return "member " + memberId + " of group " + group;
        }
    }
}
