package io.thalweg.broker.rpc.authorization;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.proto.v1.ErrorReason;
import java.util.HashMap;
import java.util.Map;

/** What a refused caller is told. It never depends on whether the resource exists, or on which rule decided. Pure. */
final class Refusals {
    private Refusals() {}

    static Failure lacking(String user, Right right) {
        Map<String, String> details = details(user, right.operationText(), right.resourceText());
        if (right.type() == ResourceType.TOPIC || right.type() == ResourceType.GROUP) {
            details.put(right.type() == ResourceType.TOPIC ? "topic" : "group", right.name());
        }
        return forbidden(
                user,
                "may not " + right.operationText() + " " + right.resourceText()
                        + "; a super user can allow it with `thalweg acl allow`.",
                details);
    }

    /** For a topic that the user may not see and for an id that this broker does not know alike. */
    static Failure lackingById(String user, Operation operation, TopicId id) {
        Right right = Right.topic(operation, id.toString());
        Map<String, String> details = details(user, right.operationText(), right.resourceText());
        details.put("topicId", id.toString());
        return forbidden(
                user,
                "is not authorized to " + right.operationText() + " a topic with the id " + id
                        + " on this broker; request the topic's metadata by name.",
                details);
    }

    static Failure reserved(String user, String method, String forWhom) {
        return forbidden(
                user, "may not call " + method + ": it needs " + forWhom + ".", details(user, method, "cluster"));
    }

    static Failure anonymous() {
        return new Failure(
                ErrorReason.ERROR_REASON_UNAUTHENTICATED,
                "This call needs a valid credential: a token, a password or a client certificate.",
                Map.of("cause", "missing"));
    }

    static Failure unlisted(String method) {
        return Failure.of(
                ErrorReason.ERROR_REASON_FORBIDDEN,
                "The broker has no permission defined for " + method + ", so all calls are denied. This is a bug.");
    }

    static Failure unchecked(String method) {
        return Failure.of(
                ErrorReason.ERROR_REASON_INTERNAL,
                "The broker did not check the permissions for " + method
                        + ", so it withholds the response. This is a bug.");
    }

    static Failure tooManyConnections(String user) {
        return new Failure(
                ErrorReason.ERROR_REASON_OVERLOADED,
                "User " + user + " has reached its connection quota on this broker; close clients, or raise the quota.",
                Map.of("user", user, "quota", "connections"));
    }

    private static Failure forbidden(String user, String predicate, Map<String, String> details) {
        return user.isEmpty()
                ? anonymous()
                : new Failure(ErrorReason.ERROR_REASON_FORBIDDEN, "User " + user + " " + predicate, details);
    }

    private static Map<String, String> details(String user, String operation, String resource) {
        return new HashMap<>(Map.of("user", user, "operation", operation, "resource", resource));
    }
}
