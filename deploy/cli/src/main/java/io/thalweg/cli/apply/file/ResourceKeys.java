package io.thalweg.cli.apply.file;

import io.thalweg.client.api.access.rule.PatternType;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.ResourceType;
import java.util.List;

/** The keys that name the resource of an ACL. */
final class ResourceKeys {
    static final String CLUSTER = "cluster";
    static final List<String> ALL = List.of(
            "topic", "topicPrefix", "group", "groupPrefix", "transactionalId", "transactionalIdPrefix", CLUSTER);

    private static final String PREFIX = "Prefix";

    private ResourceKeys() {}

    static String of(Resource resource) {
        return of(resource.type()) + (resource.pattern() == PatternType.PREFIXED ? PREFIX : "");
    }

    private static String of(ResourceType type) {
        return switch (type) {
            case TOPIC -> "topic";
            case GROUP -> "group";
            case TRANSACTIONAL_ID -> "transactionalId";
            case CLUSTER -> CLUSTER;
        };
    }

    static Resource resource(String key, String name) {
        for (ResourceType type : ResourceType.values()) {
            if (key.startsWith(of(type))) {
                return new Resource(type, key.endsWith(PREFIX) ? PatternType.PREFIXED : PatternType.LITERAL, name);
            }
        }
        throw new IllegalStateException("not a resource key: " + key);
    }
}
