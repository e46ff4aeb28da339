package io.thalweg.broker.kafka;

import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.model.access.Operation;
import java.util.function.Function;
import thalweg.shaded.kafka.common.acl.AclOperation;

/** What a caller may do to a resource, as the bits that Kafka's descriptions carry. Pure. */
public final class AuthorizedOperations {

    private AuthorizedOperations() {}

    public static int ofTopic(Caller caller, String name) {
        return bits(
                caller,
                operation -> Right.topic(operation, name),
                "READ WRITE CREATE DELETE ALTER DESCRIBE DESCRIBE_CONFIGS ALTER_CONFIGS");
    }

    public static int ofGroup(Caller caller, String name) {
        return bits(
                caller,
                operation -> Right.group(operation, name),
                "READ DELETE DESCRIBE DESCRIBE_CONFIGS ALTER_CONFIGS");
    }

    /** No ACL grants {@code CLUSTER_ACTION}, so it is reported only for callers whom ACLs do not restrict. */
    public static int ofCluster(Caller caller) {
        int clusterAction = caller.isRestricted() ? 0 : 1 << AclOperation.CLUSTER_ACTION.code();
        return clusterAction
                | bits(caller, Right::cluster, "CREATE ALTER DESCRIBE DESCRIBE_CONFIGS ALTER_CONFIGS IDEMPOTENT_WRITE");
    }

    /** Our operations have Kafka's names. */
    private static int bits(Caller caller, Function<Operation, Right> right, String operations) {
        int bits = 0;
        for (String operation : operations.split(" ")) {
            if (caller.may(right.apply(Operation.valueOf(operation)))) {
                bits |= 1 << AclOperation.valueOf(operation).code();
            }
        }
        return bits;
    }
}
