package io.thalweg.cli.mirror.standby;

import io.thalweg.cli.copy.AccessSync;
import io.thalweg.proto.v1.AccessRule;
import io.thalweg.proto.v1.CreateUserRequest;
import io.thalweg.proto.v1.ExportAccessResponse;
import io.thalweg.proto.v1.Operation;
import io.thalweg.proto.v1.PatternType;
import io.thalweg.proto.v1.Permission;
import io.thalweg.proto.v1.ResourceType;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Selects the part of the target's access that a mirror replaces, and what it becomes. Pure.
 *
 * <p>The target's own super users are left alone, but one that came from the source must follow it, even if it was
 * deleted while no mirror ran. Such a user therefore has a <i>mark</i> in the target: a deny ACL without effect. Deny
 * ACLs are added before their users and removed after them, so an interrupted change loses no mark.
 *
 * @param kept the users whose entries, tokens, ACLs and quotas are in neither export
 */
record FollowedAccess(ExportAccessResponse current, ExportAccessResponse wanted, SortedSet<String> kept) {

    static FollowedAccess of(ExportAccessResponse source, ExportAccessResponse target, Set<String> keptUsers) {
        Set<AccessRule> targetRules = new HashSet<>(target.getRulesList());
        Set<CreateUserRequest> sourceUsers = new HashSet<>(source.getUsersList());
        SortedSet<String> kept = new TreeSet<>(keptUsers);
        for (CreateUserRequest user : target.getUsersList()) {
            if (user.getSuperUser() && !sourceUsers.contains(user) && !targetRules.contains(mark(user.getName()))) {
                kept.add(user.getName());
            }
        }
        ExportAccessResponse followed = without(source, kept);
        // The source has marks if it is or was a standby itself.
        var wanted = followed.toBuilder().clearRules();
        followed.getRulesList().stream()
                .filter(rule -> !rule.equals(mark(rule.getUser())))
                .forEach(wanted::addRules);
        followed.getUsersList().stream()
                .filter(CreateUserRequest::getSuperUser)
                .forEach(user -> wanted.addRules(mark(user.getName())));
        return new FollowedAccess(without(target, kept), wanted.build(), kept);
    }

    /** The marks of the source's super users that the target has as equal copies. */
    static ExportAccessResponse marksOfCopies(ExportAccessResponse source, ExportAccessResponse target) {
        Set<CreateUserRequest> copies = new HashSet<>(target.getUsersList());
        return ExportAccessResponse.newBuilder()
                .addAllRules(source.getUsersList().stream()
                        .filter(user -> user.getSuperUser() && copies.contains(user))
                        .map(user -> mark(user.getName()))
                        .toList())
                .build();
    }

    /**
     * Fails if entries would be deleted from a target that shares nothing with the source. Salts and tokens are random,
     * so they tell a copy from a cluster that was set up alike, even with the same cluster id.
     */
    void requireRelated() {
        Set<Object> own = credentials(current);
        Map<Object, String> deleted = owners(current);
        boolean sharesEntries = deleted.keySet().removeAll(owners(wanted).keySet());
        boolean related = own.isEmpty() ? sharesEntries : !Collections.disjoint(own, credentials(wanted));
        if (!related && !deleted.isEmpty()) {
            throw AccessSync.unrelated(deleted.values().stream());
        }
    }

    private static Set<Object> credentials(ExportAccessResponse access) {
        Set<Object> all = new HashSet<>(access.getTokensList());
        access.getUsersList().forEach(user -> all.addAll(user.getVerifiersList()));
        return all;
    }

    /** The user or role of each name, token and ACL. */
    private static Map<Object, String> owners(ExportAccessResponse access) {
        Map<Object, String> owners = new HashMap<>();
        access.getUsersList().forEach(user -> owners.put(user.getName(), user.getName()));
        access.getTokensList().forEach(token -> owners.put(token, token.getUser()));
        access.getRulesList().forEach(rule -> owners.put(rule, rule.getUser()));
        access.getRoleRulesList().forEach(rule -> owners.put(rule, "role " + rule.getRole()));
        return owners;
    }

    private static AccessRule mark(String user) {
        return AccessRule.newBuilder()
                .setUser(user)
                .setPermission(Permission.PERMISSION_DENY)
                .setOperation(Operation.OPERATION_WRITE)
                .setResourceType(ResourceType.RESOURCE_TYPE_TOPIC)
                .setPatternType(PatternType.PATTERN_TYPE_LITERAL)
                .setResourceName(MirrorFence.TOPIC_PREFIX + "followed")
                .build();
    }

    private static ExportAccessResponse without(ExportAccessResponse all, Set<String> users) {
        var rest = ExportAccessResponse.newBuilder().addAllRoleRules(all.getRoleRulesList());
        all.getUsersList().stream()
                .filter(user -> !users.contains(user.getName()))
                .forEach(rest::addUsers);
        all.getTokensList().stream()
                .filter(token -> !users.contains(token.getUser()))
                .forEach(rest::addTokens);
        all.getRulesList().stream()
                .filter(rule -> !users.contains(rule.getUser()))
                .forEach(rest::addRules);
        all.getQuotasList().stream()
                .filter(quota ->
                        !users.contains(quota.hasClient() ? quota.getClient().getUser() : quota.getUser()))
                .forEach(rest::addQuotas);
        return rest.build();
    }
}
