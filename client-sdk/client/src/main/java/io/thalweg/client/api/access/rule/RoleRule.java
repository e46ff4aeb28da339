package io.thalweg.client.api.access.rule;

import java.util.Objects;

/**
 * An ACL that allows one operation on a resource to every user whose JWT has a role. A role cannot be denied anything,
 * because the same user has no roles with another credential.
 *
 * @param role a value of the token's roles claim; those of single sign-on have the prefix {@code sso:}
 */
public record RoleRule(String role, Operation operation, Resource resource) implements AclEntry {

    public RoleRule {
        Objects.requireNonNull(role, "the role of an ACL must not be null");
        Objects.requireNonNull(operation, "the operation of an ACL must not be null");
        Objects.requireNonNull(resource, "the resource of an ACL must not be null");
        if (role.isEmpty()) {
            throw new IllegalArgumentException("the role of an ACL must not be empty");
        }
    }

    @Override
    public Permission permission() {
        return Permission.ALLOW;
    }
}
