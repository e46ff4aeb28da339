package io.thalweg.broker.rpc.transaction;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.rpc.group.GroupMessages;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.broker.transaction.coordinator.TransactionalId;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.proto.v1.TransactionMember;
import io.thalweg.proto.v1.TransactionOwner;
import java.util.function.Predicate;

/**
 * The permissions of one transaction call. A named id is a resource of its own; a member's id is governed by the ACLs
 * of its group. Thread-safe.
 */
public record TransactionRights(Caller caller) {
    private static final Right ALTER_CLUSTER = Right.cluster(Operation.ALTER);

    /** The id in whose name the caller writes. The permission is checked before the name is. */
    TransactionalId own(TransactionOwner owner) throws RejectedException {
        if (owner.hasMember()) {
            TransactionMember member = owner.getMember();
            caller.require(Right.group(Operation.READ, member.getGroup()));
            String group = GroupMessages.group(member.getGroup()).value();
            String memberId = GroupMessages.member(member.getMemberId()).value();
            return GroupMessages.checked(() -> TransactionalId.ofMember(group, memberId));
        }
        caller.require(Right.transactionalId(Operation.WRITE, owner.getTransactionalId()));
        if (!owner.hasTransactionalId()) {
            throw new RejectedException(Failure.invalid("The owner must be a transactional id or a group member."));
        }
        return GroupMessages.checked(() -> TransactionalId.named(owner.getTransactionalId()));
    }

    public TransactionalId describe(String name) throws RejectedException {
        caller.require(describeRight(name));
        return id(name);
    }

    /** A user who may abort every transaction may also find its coordinator. */
    public TransactionalId find(String name) throws RejectedException {
        Right describe = describeRight(name);
        caller.require(!caller.may(describe) && caller.may(ALTER_CLUSTER) ? ALTER_CLUSTER : describe);
        return id(name);
    }

    TransactionalId abort(String name) throws RejectedException {
        caller.require(ALTER_CLUSTER);
        return id(name);
    }

    /** The ids that a list may show. */
    public Predicate<TransactionalId> visible() {
        Predicate<String> ids = caller.visible(ResourceType.TRANSACTIONAL_ID);
        Predicate<String> groups = caller.visible(ResourceType.GROUP);
        return id -> {
            TransactionalId.Member member = id.member();
            return member == null ? ids.test(id.value()) : groups.test(member.group());
        };
    }

    private static Right describeRight(String name) {
        try {
            TransactionalId.Member member = new TransactionalId(name).member();
            return member == null
                    ? Right.transactionalId(Operation.DESCRIBE, name)
                    : Right.group(Operation.DESCRIBE, member.group());
        } catch (IllegalArgumentException malformed) {
            return Right.transactionalId(Operation.DESCRIBE, name);
        }
    }

    private static TransactionalId id(String name) throws RejectedException {
        return GroupMessages.checked(() -> new TransactionalId(name));
    }
}
