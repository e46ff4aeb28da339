package io.thalweg.cli.acl;

import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.PatternType;
import io.thalweg.client.api.access.rule.Permission;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Option;

/** Resources and operations; there is a rule for each pair of them. */
final class RuleOptions {
    private static final Map<ResourceType, Set<Operation>> OF_PRODUCER = Map.of(
            ResourceType.TOPIC,
            Set.of(Operation.WRITE, Operation.DESCRIBE, Operation.CREATE),
            ResourceType.TRANSACTIONAL_ID,
            Set.of(Operation.WRITE, Operation.DESCRIBE));
    private static final Map<ResourceType, Set<Operation>> OF_CONSUMER = Map.of(
            ResourceType.TOPIC, Set.of(Operation.READ, Operation.DESCRIBE), ResourceType.GROUP, Set.of(Operation.READ));

    @Option(names = "--topic", paramLabel = "NAME", description = "a topic, or '*' for all; repeatable")
    private List<String> topics = new ArrayList<>();

    @Option(names = "--group", paramLabel = "NAME", description = "a group, or '*' for all; repeatable")
    private List<String> groups = new ArrayList<>();

    @Option(
            names = "--transactional-id",
            paramLabel = "NAME",
            description = "a transactional id, or '*' for all; repeatable")
    private List<String> transactionalIds = new ArrayList<>();

    @Option(names = "--prefix", description = "treat the names as prefixes")
    private boolean prefix;

    @Option(names = "--cluster", description = "the cluster resource")
    private boolean cluster;

    @Option(
            names = "--operation",
            paramLabel = "OP",
            split = ",",
            converter = OperationConverter.class,
            description = "read, write, create, delete, alter, describe, alter-configs, describe-configs or all")
    private List<Operation> operations = new ArrayList<>();

    @Option(
            names = "--producer",
            description = "write, describe, create on the topics; write, describe on the transactional ids")
    private boolean producer;

    @Option(names = "--consumer", description = "read, describe on the topics; read on the groups")
    private boolean consumer;

    boolean isEmpty() {
        return resources().isEmpty() && !hasOperations() && !prefix;
    }

    /** Whether the user will be able to read, but not as a member of a group. */
    boolean lacksGroup() {
        return consumer && groups.isEmpty();
    }

    /** Throws {@code IllegalArgumentException} if an option would have no effect, or not the one that it suggests. */
    List<AclEntry> rules(GranteeOptions grantee, Permission permission) {
        List<Resource> resources = resources();
        if (resources.isEmpty()) {
            throw new IllegalArgumentException("specify a resource: --topic, --group, --transactional-id or --cluster");
        }
        if (!hasOperations()) {
            throw new IllegalArgumentException("specify an operation: --operation, --producer or --consumer");
        }
        if ((producer || consumer) && topics.isEmpty()) {
            throw new IllegalArgumentException("--producer and --consumer require --topic");
        }
        return resources.stream()
                .flatMap(resource -> operations(resource.type()).stream()
                        .map(operation -> grantee.acl(permission, operation, resource)))
                .distinct()
                .toList();
    }

    /** In a name an asterisk is no wildcard: a rule that denies {@code orders*} would deny nothing. */
    void refuseWildcards() {
        for (Resource resource : resources()) {
            if (resource.name().contains(Resource.ANY) && !resource.name().equals(Resource.ANY)) {
                throw new IllegalArgumentException(
                        "'" + resource.name() + "' contains an unsupported wildcard; use --prefix to"
                                + " match a prefix, or '*' alone to match all names");
            }
        }
    }

    /** Throws {@code IllegalArgumentException} if a name can match no topic or group. */
    void rejectUnmatchable() {
        for (Resource resource : resources()) {
            resource.whyUnmatchable().ifPresent(problem -> {
                throw new IllegalArgumentException(
                        resource.name().contains(",")
                                ? problem + "; repeat --" + Words.of(resource.type()) + " for each name"
                                : problem);
            });
        }
    }

    /** Returns warnings about names that are valid, but look like lists. */
    List<String> listWarnings() {
        return resources().stream()
                .filter(resource -> resource.name().contains(","))
                .map(resource -> "'" + resource.name() + "' is one name, not a list; repeat --"
                        + Words.of(resource.type()) + " for each name")
                .toList();
    }

    private boolean hasOperations() {
        return producer || consumer || !operations.isEmpty();
    }

    private Set<Operation> operations(ResourceType type) {
        Set<Operation> all = new TreeSet<>(operations);
        if (producer) {
            all.addAll(OF_PRODUCER.getOrDefault(type, Set.of()));
        }
        if (consumer) {
            all.addAll(OF_CONSUMER.getOrDefault(type, Set.of()));
        }
        if (all.isEmpty()) {
            throw new IllegalArgumentException(
                    "no operation applies to --" + Words.of(type) + "; use a separate command with --operation");
        }
        return all;
    }

    private List<Resource> resources() {
        PatternType pattern = prefix ? PatternType.PREFIXED : PatternType.LITERAL;
        List<Resource> resources = new ArrayList<>();
        topics.forEach(name -> resources.add(new Resource(ResourceType.TOPIC, pattern, name)));
        groups.forEach(name -> resources.add(new Resource(ResourceType.GROUP, pattern, name)));
        transactionalIds.forEach(name -> resources.add(new Resource(ResourceType.TRANSACTIONAL_ID, pattern, name)));
        if (cluster) {
            resources.add(Resource.cluster());
        }
        return resources;
    }
}
