package io.thalweg.cli.apply.file;

import io.thalweg.cli.acl.OperationConverter;
import io.thalweg.cli.terminal.RuleView;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.PatternType;
import io.thalweg.client.api.access.rule.Permission;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.RoleRule;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.metadata.model.access.RoleNames;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/** Reads an entry of {@code acls}, and checks it as a broker would, because ACL changes have no dry run. */
final class AclReader {
    static final List<String> KEYS = Stream.concat(
                    Stream.of("user", "role", "allow", "deny"), ResourceKeys.ALL.stream())
            .toList();

    private AclReader() {}

    /** Returns an ACL for each operation. The user is null if it is absent or invalid. */
    static List<AclEntry> read(Fields entry, @Nullable String user) {
        String role = role(entry);
        Resource resource = resource(entry);
        if (!entry.keys().contains("allow") && !entry.keys().contains("deny")) {
            entry.missing("'allow' or 'deny', with a list of operations");
        }
        List<AclEntry> rules = new ArrayList<>();
        for (Permission permission : Permission.values()) {
            String key = Words.of(permission);
            for (String text : entry.texts(key)) {
                Operation operation = operation(entry, key, text, resource);
                if (user != null && resource != null && operation != null) {
                    rules.add(new AccessRule(user, permission, operation, resource));
                } else if (role != null && permission == Permission.ALLOW && resource != null && operation != null) {
                    rules.add(new RoleRule(role, operation, resource));
                }
            }
        }
        return rules;
    }

    private static @Nullable String role(Fields entry) {
        boolean hasUser = entry.keys().contains("user");
        boolean hasRole = entry.keys().contains("role");
        if (!hasUser && !hasRole) {
            entry.missing("the key 'user' or 'role'");
        } else if (hasUser && hasRole) {
            entry.invalid("role", "an entry has either a user or a role");
        } else if (hasRole && entry.keys().contains("deny")) {
            entry.invalid("deny", RuleView.ROLES_ONLY_ALLOW);
        }
        return entry.parsed("role", name -> {
            RoleNames.check(name);
            return name;
        });
    }

    private static @Nullable Resource resource(Fields entry) {
        List<String> keys =
                entry.keys().stream().filter(ResourceKeys.ALL::contains).toList();
        if (keys.isEmpty()) {
            entry.missing("one of " + String.join(", ", ResourceKeys.ALL));
            return null;
        }
        if (keys.size() > 1) {
            entry.invalid(keys.get(1), "an entry has one resource, but this one has " + String.join(" and ", keys));
            return null;
        }
        String key = keys.get(0);
        if (key.equals(ResourceKeys.CLUSTER)) {
            if (Boolean.FALSE.equals(entry.bool(key))) {
                entry.invalid(key, "'cluster' can only be true");
            }
            return Resource.cluster();
        }
        return entry.parsed(key, name -> checked(ResourceKeys.resource(key, name)));
    }

    private static Resource checked(Resource resource) {
        resource.whyUnmatchable().ifPresent(problem -> {
            throw new IllegalArgumentException(problem);
        });
        if (resource.pattern() == PatternType.PREFIXED && resource.name().equals(Resource.ANY)) {
            throw new IllegalArgumentException("'*' is not a prefix; as a name it matches all resources");
        }
        io.thalweg.metadata.model.access.AccessRule.checkResourceName(resource.name());
        return resource;
    }

    private static @Nullable Operation operation(Fields entry, String key, String text, @Nullable Resource resource) {
        Operation operation;
        try {
            operation = new OperationConverter().convert(text);
        } catch (TypeConversionException e) {
            entry.invalid(key, key + ": " + e.getMessage() + (text.contains(",") ? "; write a list as [a, b]" : ""));
            return null;
        }
        if (resource != null && !applies(operation, resource)) {
            List<String> valid = Stream.of(Operation.values())
                    .filter(other -> applies(other, resource))
                    .map(Words::of)
                    .toList();
            entry.invalid(
                    key,
                    "a " + Words.of(resource.type()) + " has no operation '" + text + "', only "
                            + String.join(", ", valid));
        }
        return operation;
    }

    private static boolean applies(Operation operation, Resource resource) {
        return ResourceType.valueOf(resource.type().name())
                .has(io.thalweg.metadata.model.access.Operation.valueOf(operation.name()));
    }
}
