package io.thalweg.broker.rpc.schema;

import io.thalweg.broker.rpc.Failure;
import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.rpc.authorization.Caller;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.command.SchemaError;
import io.thalweg.metadata.image.SchemaImage;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.metadata.model.schema.SubjectVersion;
import io.thalweg.proto.v1.ErrorReason;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What one caller may read in one image. A subject is authorized as its topic. A version is also readable if a readable
 * schema references it, so the ACLs of a consumer suffice to decode its records. For one thread at a time.
 */
final class SubjectAccess {
    private final Caller caller;
    private final SchemaImage image;
    private final Predicate<String> visibleTopics;
    private final Map<Integer, Boolean> readableIds = new HashMap<>();

    SubjectAccess(Caller caller, SchemaImage image) {
        this.caller = caller;
        this.image = image;
        this.visibleTopics = caller.visible(ResourceType.TOPIC);
    }

    static void require(Caller caller, Operation operation, String subject) {
        String topic = topic(subject);
        try {
            caller.require(Right.topic(operation, topic));
        } catch (RejectedException e) {
            Failure denial = e.failure();
            String hint = topic.indexOf('/') > 0
                    ? " For this subject, allow the topic prefix '" + topic.substring(0, topic.indexOf('/')) + "'."
                    : "";
            throw SchemaRequests.rejected(new Failure(denial.reason(), denial.message() + hint, denial.details()));
        }
    }

    static void require(Caller caller, Right right) {
        try {
            caller.require(right);
        } catch (RejectedException e) {
            throw new CompletionException(e);
        }
    }

    private static String topic(String subject) {
        boolean suffixed = subject.endsWith("-key") || subject.endsWith("-value");
        return suffixed ? subject.substring(0, subject.lastIndexOf('-')) : subject;
    }

    SchemaImage image() {
        return image;
    }

    boolean may(Operation operation, String subject) {
        return caller.may(Right.topic(operation, topic(subject)));
    }

    boolean sees(String subject) {
        return visibleTopics.test(topic(subject));
    }

    boolean mayRead(SubjectVersion version) {
        return sees(version.subject()) || image.referrers(version).anyMatch(this::mayRead);
    }

    /** The recursion is bounded by the limit on the depth of references. */
    boolean mayRead(int id) {
        Boolean readable = readableIds.get(id);
        if (readable == null) {
            readable = image.versionsWithId(id).anyMatch(this::mayRead);
            readableIds.put(id, readable);
        }
        return readable;
    }

    /** Does not reveal to an unauthorized caller whether the version exists. */
    void requireVersion(String subject, int number) {
        requireUnlessReferenced(Operation.DESCRIBE, subject, Stream.ofNullable(image.version(subject, number)));
    }

    /** For a call that only returns one of the versions, as when a serializer asks for those of its imports. */
    void requireUnlessReferenced(Operation operation, String subject, Stream<SubjectVersion> versions) {
        if (versions.flatMap(image::referrers).noneMatch(this::mayRead)) {
            require(caller, operation, subject);
        }
    }

    /** Returns any version with the id. Only the audit log learns the subject of a forbidden id. */
    SubjectVersion requireId(int id) {
        SubjectVersion any = image.versionsWithId(id)
                .findFirst()
                .orElseThrow(
                        () -> SchemaRequests.rejected(SchemaError.SCHEMA_NOT_FOUND, "Schema " + id + " not found."));
        if (!mayRead(id) && !caller.admits(Right.topic(Operation.DESCRIBE, topic(any.subject())))) {
            String user = caller.actor().user();
            throw SchemaRequests.rejected(new Failure(
                    ErrorReason.ERROR_REASON_FORBIDDEN,
                    "User " + user + " may not describe any topic whose subject has schema " + id
                            + "; a super user can allow it with `thalweg acl allow`.",
                    Map.of("user", user, "operation", "describe", "resource", "schema:" + id)));
        }
        return any;
    }
}
