package io.thalweg.cli.acl;

import io.thalweg.cli.option.UserConverter;
import io.thalweg.cli.terminal.RuleView;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Permission;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.access.rule.RoleRule;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The user or the role whose ACLs a command changes. Call {@link #check} first. */
final class GranteeOptions {
    @Parameters(
            paramLabel = "USER",
            arity = "0..1",
            converter = UserConverter.class,
            description = "a user name, or '*' for all users")
    private String user = "";

    @Option(
            names = "--role",
            paramLabel = "ROLE",
            converter = RoleConverter.class,
            description = "a role instead of a user, such as sso:payments; only for allow ACLs")
    private String role = "";

    /** An empty user would select the ACLs of all users. */
    void check(Permission permission) {
        if (user.isEmpty() == role.isEmpty()) {
            throw new IllegalArgumentException("specify either USER or --role");
        }
        if (isRole() && permission == Permission.DENY) {
            throw new IllegalArgumentException(RuleView.ROLES_ONLY_ALLOW);
        }
    }

    boolean isRole() {
        return !role.isEmpty();
    }

    String name() {
        return isRole() ? role : user;
    }

    String kind() {
        return isRole() ? "role" : "user";
    }

    AclEntry acl(Permission permission, Operation operation, Resource resource) {
        return isRole()
                ? new RoleRule(role, operation, resource)
                : new AccessRule(user, permission, operation, resource);
    }

    CompletableFuture<List<AclEntry>> existing(AccessAdmin access) {
        return isRole()
                ? ofRoles(access, List.of(role))
                : access.listRules(user).thenApply(List::copyOf);
    }

    static CompletableFuture<List<AclEntry>> ofRoles(AccessAdmin access, List<String> roles) {
        return access.listAcls()
                .thenApply(all -> all.stream()
                        .filter(acl -> acl instanceof RoleRule rule && roles.contains(rule.role()))
                        .toList());
    }
}
