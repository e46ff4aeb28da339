package io.thalweg.cli.terminal;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.access.Ineffective;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** Asks the cluster which ACLs and quotas can match no client. Only a broker knows how it names its clients. */
public final class IneffectiveEntries {

    private final AccessAdmin access;

    public IneffectiveEntries(AccessAdmin access) {
        this.access = access;
    }

    /** Empty if the cluster cannot tell, because the caller is not a super user. */
    public Optional<Map<AclEntry, Ineffective>> amongAcls(Collection<? extends AclEntry> acls) {
        return ask(acls, () -> access.findIneffectiveAcls(acls));
    }

    /** Like {@link #amongAcls}. */
    public Optional<Map<Quota, Ineffective>> amongQuotas(Collection<Quota> quotas) {
        return ask(quotas, () -> access.findIneffectiveQuotas(quotas));
    }

    /** Like {@link #amongAcls}, for user names. */
    public Optional<Map<String, Ineffective>> amongUsers(Collection<String> users) {
        List<AccessRule> samples = users.stream()
                .distinct()
                .map(user -> AccessRule.deny(user, Operation.DESCRIBE, Resource.cluster()))
                .toList();
        return amongAcls(samples)
                .map(found -> found.entrySet().stream()
                        .collect(Collectors.toMap(entry -> ((AccessRule) entry.getKey()).user(), Map.Entry::getValue)));
    }

    /** Adds a note for each entry that can match no client. */
    public void report(Collection<? extends AclEntry> acls, Collection<Quota> quotas, Consumer<String> notes) {
        amongAcls(acls).orElse(Map.of()).forEach((acl, why) -> notes.accept(describe(acl, why)));
        amongQuotas(quotas).orElse(Map.of()).forEach((quota, why) -> notes.accept(describe(quota, why)));
    }

    public static String describe(AclEntry acl, Ineffective why) {
        return "the ACL `" + RuleView.line(acl) + "` has no effect: " + why.reason();
    }

    public static String describe(Quota quota, Ineffective why) {
        return "the quota of " + (quota.clientId().isEmpty() ? quota.user() : "the client id " + quota.clientId())
                + " has no effect: " + why.reason();
    }

    private <T> Optional<Map<T, Ineffective>> ask(
            Collection<?> entries, Supplier<CompletableFuture<Map<T, Ineffective>>> question) {
        if (entries.isEmpty()) {
            return Optional.of(Map.of());
        }
        try {
            // A denied call would appear in the audit log whenever a read-only user lists ACLs.
            Identity caller = access.whoAmI().join();
            return caller.superUser() || caller.mode() == AccessMode.OPEN
                    ? Optional.of(question.get().join())
                    : Optional.empty();
        } catch (CompletionException e) {
            ThalwegException failure = ThalwegException.from(e);
            return switch (failure.reason()) {
                case FORBIDDEN, UNAUTHENTICATED -> Optional.empty();
                default -> throw failure;
            };
        }
    }
}
