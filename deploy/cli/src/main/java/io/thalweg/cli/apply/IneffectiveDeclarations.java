package io.thalweg.cli.apply;

import io.thalweg.cli.apply.file.Declaration;
import io.thalweg.cli.apply.file.Problems;
import io.thalweg.cli.terminal.IneffectiveEntries;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Checks the ACLs and quotas of a file for names that can match no client. A new entry is an error, and a stored one a
 * warning. The brokers cannot make this check while the plan runs, because users are created after their ACLs.
 */
final class IneffectiveDeclarations {

    private IneffectiveDeclarations() {}

    static void check(AccessAdmin access, Declaration file, Plan plan, Problems problems) {
        Set<String> declared = file.users().stream()
                .filter(user -> !Boolean.TRUE.equals(user.disabled()) || user.password() != null)
                .map(Declaration.User::name)
                .collect(Collectors.toSet());
        Map<AclEntry, Integer> aclLines = new LinkedHashMap<>();
        file.acls().stream()
                .filter(acl -> acl.rule() instanceof AccessRule rule && !declared.contains(rule.user()))
                .forEach(acl -> aclLines.putIfAbsent(acl.rule(), acl.line()));
        Map<Quota, Integer> quotaLines = new LinkedHashMap<>();
        for (Declaration.UserQuota entry : file.quotas()) {
            Quota quota = entry.quota();
            if (!declared.contains(quota.user()) || !quota.clientId().isEmpty()) {
                quotaLines.putIfAbsent(quota, entry.line());
            }
        }
        var ineffective = new IneffectiveEntries(access);
        List<String> disabled = file.users().stream()
                .map(Declaration.User::name)
                .filter(name -> !declared.contains(name))
                .toList();
        ineffective
                .amongUsers(disabled)
                .orElse(Map.of())
                .forEach((name, why) -> plan.warn("disabling " + name + " has no effect: " + why.reason()));
        ineffective.amongAcls(aclLines.keySet()).orElse(Map.of()).forEach((acl, why) -> {
            if (why.stored()) {
                plan.warn(IneffectiveEntries.describe(acl, why));
            } else {
                problems.rejected(aclLines.getOrDefault(acl, Problems.NO_LINE), why.reason());
            }
        });
        ineffective.amongQuotas(quotaLines.keySet()).orElse(Map.of()).forEach((quota, why) -> {
            if (why.stored()) {
                plan.warn(IneffectiveEntries.describe(quota, why));
            } else {
                problems.rejected(quotaLines.getOrDefault(quota, Problems.NO_LINE), why.reason());
            }
        });
    }
}
