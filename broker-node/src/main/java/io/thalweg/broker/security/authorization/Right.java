package io.thalweg.broker.security.authorization;

import io.thalweg.metadata.model.access.AccessLimits;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.ResourceType;
import java.util.Locale;

/**
 * An operation on one resource, which need not exist.
 *
 * @param name as the client sent it, valid or not; {@code *} for the cluster
 */
public record Right(Operation operation, ResourceType type, String name) {
    public static Right topic(Operation operation, String name) {
        return new Right(operation, ResourceType.TOPIC, name);
    }

    public static Right group(Operation operation, String name) {
        return new Right(operation, ResourceType.GROUP, name);
    }

    public static Right transactionalId(Operation operation, String id) {
        return new Right(operation, ResourceType.TRANSACTIONAL_ID, id);
    }

    public static Right cluster(Operation operation) {
        return new Right(operation, ResourceType.CLUSTER, AccessRule.ANY);
    }

    /** Such as {@code alter-configs}. */
    public String operationText() {
        return text(operation);
    }

    /** Such as {@code topic:orders} or {@code cluster}. */
    public String resourceText() {
        return type == ResourceType.CLUSTER ? text(type) : text(type) + ":" + shortened().name;
    }

    /** The same with a name that is short enough to be kept; valid names stay as they are. */
    Right shortened() {
        return name.length() <= AccessLimits.MOST_CHARS
                ? this
                : new Right(operation, type, name.substring(0, AccessLimits.MOST_CHARS));
    }

    private static String text(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
