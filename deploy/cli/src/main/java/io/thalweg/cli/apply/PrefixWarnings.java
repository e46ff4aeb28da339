package io.thalweg.cli.apply;

import io.thalweg.cli.apply.file.Declaration;
import io.thalweg.cli.grantee.SsoPrefix;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.RoleRule;
import io.thalweg.metadata.model.access.UserNames;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Warns about the ACLs and quotas of a file whose names lack the prefix of single sign-on. An entry
 * that the cluster already has is reported again only for an email address, so that the names of applications do not
 * cause a warning in every run. An entry that the file also has with the prefix is intended.
 */
final class PrefixWarnings {
    private static final String WARNING =
            "without the prefix " + SsoPrefix.TEXT + ", the name does not match anyone who logs in with single sign-on";

    private final SsoPrefix prefix;
    private final Plan plan;

    /** An entry of the file, and whether the cluster already has it. */
    private record Named(String name, boolean exists) {}

    PrefixWarnings(SsoPrefix prefix, Plan plan) {
        this.prefix = prefix;
        this.plan = plan;
    }

    void check(Declaration file, ExistingAccess existing) {
        Stream.of(
                        file.users().stream().map(Declaration.User::name),
                        file.quotas().stream().map(entry -> entry.quota().user()),
                        file.acls().stream()
                                .map(Declaration.Acl::rule)
                                .filter(acl -> !(acl instanceof RoleRule))
                                .map(SsoPrefix::nameIn))
                .flatMap(names -> names)
                .forEach(name -> prefix.claimWarning(name).ifPresent(warning -> plan.warn(name, warning)));
        file.users().stream()
                .filter(user -> Boolean.TRUE.equals(user.disabled()) && prefix.isMissing(user.name()))
                .map(Declaration.User::name)
                .forEach(name ->
                        prefix.claimWarning(SsoPrefix.addTo(name)).ifPresent(warning -> plan.warn(name, warning)));

        Set<Quota> quotas = Set.copyOf(existing.quotas());
        warn(file.quotas().stream()
                .map(Declaration.UserQuota::quota)
                .filter(quota -> quota.user().startsWith(SsoPrefix.TEXT) || prefix.isMissingInRestriction(quota.user()))
                .map(quota -> new Named(quota.user(), quotas.contains(quota))));

        Set<AclEntry> acls = Set.copyOf(existing.rules());
        file.acls().stream()
                .map(Declaration.Acl::rule)
                .filter(acl -> SsoPrefix.nameIn(acl).startsWith(SsoPrefix.TEXT) || prefix.isMissing(acl))
                .collect(Collectors.groupingBy(
                        acl -> List.of(acl instanceof RoleRule, acl.permission(), acl.operation(), acl.resource())))
                .values()
                .forEach(alike ->
                        warn(alike.stream().map(acl -> new Named(SsoPrefix.nameIn(acl), acls.contains(acl)))));
    }

    private void warn(Stream<Named> section) {
        List<Named> entries = section.toList();
        Set<String> names = entries.stream().map(Named::name).collect(Collectors.toSet());
        for (Named entry : entries) {
            String name = entry.name();
            if ((!entry.exists() || UserNames.isEmailAddress(name))
                    && !names.contains(SsoPrefix.addTo(name))
                    && prefix.isMissing(name)) {
                plan.warn(name, WARNING);
            }
        }
    }
}
