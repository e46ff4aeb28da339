package io.thalweg.cli.mirror.kafka;

import io.thalweg.cli.copy.AccessSync;
import io.thalweg.cli.copy.TargetAccess;
import io.thalweg.cli.copy.Workers;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.IneffectiveEntries;
import io.thalweg.cli.terminal.RuleView;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Permission;
import io.thalweg.client.api.access.rule.RoleRule;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.kafka.common.acl.AclBinding;
import org.jspecify.annotations.Nullable;

/** Copies Kafka's ACLs into the target. Only a sync removes any there. */
public final class KafkaAccess implements AccessSync {
    private static final String UNUSED_SUBJECT = "CN=thalweg-unused-subject";
    private static final int MAX_RULES_PER_CALL = 500;

    private final KafkaCluster source;
    private final ThalwegClient target;
    private final Consumer<String> notes;

    /** The ACLs that the target is known to have. */
    private @Nullable Set<AclBinding> applied;

    public KafkaAccess(KafkaCluster source, ThalwegClient target, Consumer<String> notes) {
        this.source = source;
        this.target = target;
        this.notes = notes;
    }

    /**
     * For {@link TargetAccess#requireSecured}. An authorizer without ACLs denies by default, or has its rules
     * elsewhere, so it counts too.
     */
    public Optional<String> protection() {
        if (source.usesLogin()) {
            return Optional.of("the mirror logs in to Kafka");
        }
        try {
            return source.acls().map(_ -> "Kafka has an authorizer");
        } catch (CommandFailure e) {
            return Optional.of("Kafka does not show its ACLs to the mirror");
        }
    }

    /** Says that Kafka has ACLs, if the mirror's user may know. */
    public void reportOmitted() {
        try {
            if (!source.acls().orElse(List.of()).isEmpty()) {
                notes.accept("Kafka has ACLs, which are copied only with --with-access");
            }
        } catch (CommandFailure e) {
            notes.accept("ACLs are not copied without --with-access");
        }
    }

    /** @param otherwise how to do without */
    public void copy(String otherwise) {
        source.acls()
                .ifPresentOrElse(
                        acls -> checkAndCopy(acls, target, otherwise, notes),
                        () -> notes.accept("Kafka has no ACLs to copy"));
    }

    @Override
    public void check() {
        TargetAccess.requireSuperUser(target, OTHERWISE);
    }

    /** The target loses permissions before it gains any. */
    @Override
    public void sync(Set<String> keptUsers, Round round) {
        Set<AclBinding> bindings = Set.copyOf(source.acls()
                .orElseThrow(() -> new CommandFailure(
                        ExitCode.REFUSED,
                        "ACL_NOT_SUPPORTED",
                        "Kafka has no authorizer, and so no ACLs to follow",
                        OTHERWISE)));
        if (round == Round.QUICK && bindings.equals(applied)) {
            return;
        }
        // One call can outlast a short outage, and reach a Kafka that was installed again.
        boolean emptied = applied != null && applied.size() > 1 && bindings.isEmpty();
        applied = null;
        TargetAccess.requireSuperUser(target, OTHERWISE);
        KafkaAcls acls = translate(bindings, target);
        acls.notes().forEach(notes);
        if (round == Round.FIRST
                && Workers.await(target.access().listAcls()).stream().anyMatch(RoleRule.class::isInstance)) {
            notes.accept("the ACLs of roles belong to the target, and do not follow Kafka");
        }
        List<AccessRule> present = Workers.await(target.access().listRules());
        List<AccessRule> wanted = new ArrayList<>(acls.rules(Permission.DENY));
        wanted.addAll(acls.rules(Permission.ALLOW));
        Map<Permission, List<AccessRule>> removed = difference(present, wanted, keptUsers);
        Map<Permission, List<AccessRule>> added = difference(wanted, present, keptUsers);
        if ((round == Round.FIRST || emptied)
                && !removed.isEmpty()
                && Collections.disjoint(new HashSet<>(present), wanted)) {
            throw AccessSync.unrelated(
                    removed.values().stream().flatMap(List::stream).map(AccessRule::user));
        }

        remove(removed.getOrDefault(Permission.ALLOW, List.of()));
        add(
                target,
                added.getOrDefault(Permission.DENY, List.of()),
                added.getOrDefault(Permission.ALLOW, List.of()),
                notes);
        remove(removed.getOrDefault(Permission.DENY, List.of()));
        applied = bindings;
    }

    private static Map<Permission, List<AccessRule>> difference(
            List<AccessRule> rules, List<AccessRule> others, Set<String> keptUsers) {
        Set<AccessRule> excluded = new HashSet<>(others);
        return rules.stream()
                .filter(rule -> !excluded.contains(rule) && !keptUsers.contains(rule.user()))
                .collect(Collectors.groupingBy(AccessRule::permission));
    }

    private void remove(List<AccessRule> rules) {
        for (int from = 0; from < rules.size(); from += MAX_RULES_PER_CALL) {
            Workers.await(target.access()
                    .removeRules(rules.subList(from, Math.min(rules.size(), from + MAX_RULES_PER_CALL))));
        }
    }

    static void checkAndCopy(
            Collection<AclBinding> acls, ThalwegClient target, String otherwise, Consumer<String> notes) {
        TargetAccess.requireSuperUser(target, otherwise);
        if (acls.isEmpty()) {
            notes.accept("Kafka has no ACLs to copy");
        }
        copy(translate(acls, target), target, notes);
    }

    private static KafkaAcls translate(Collection<AclBinding> acls, ThalwegClient target) {
        Set<String> matchable = new HashSet<>(KafkaAcls.settingDependentUsers(acls));
        var ineffective = new IneffectiveEntries(target.access());
        ineffective
                .amongUsers(matchable)
                .ifPresentOrElse(found -> matchable.removeAll(found.keySet()), matchable::clear);
        // A user that was created with a subject as its name does not show that certificates get that name.
        if (!matchable.isEmpty()
                && !ineffective
                        .amongUsers(List.of(UNUSED_SUBJECT))
                        .orElse(Map.of())
                        .isEmpty()) {
            matchable.retainAll(Set.of(KafkaAcls.ANONYMOUS));
        }
        return new KafkaAcls(acls, matchable);
    }

    static void copy(KafkaAcls acls, ThalwegClient target, Consumer<String> notes) {
        acls.notes().forEach(notes);
        List<AccessRule> allowed = acls.rules(Permission.ALLOW);
        add(target, acls.rules(Permission.DENY), allowed, notes);
        Set<AccessRule> copied = new HashSet<>(allowed);
        SortedSet<String> users = new TreeSet<>();
        for (AclEntry rule : Workers.await(target.access().listAcls())) {
            if (rule instanceof AccessRule ofUser && copied.contains(ofUser)) {
                users.add(ofUser.user());
            } else if (rule.permission() == Permission.ALLOW) {
                notes.accept("kept: " + text(rule) + " exists in the target, but not in Kafka");
            }
        }
        users.remove(AccessRule.ANY_USER);
        users.remove(KafkaAcls.ANONYMOUS);
        Workers.await(target.access().listUsers()).forEach(user -> users.remove(user.name()));
        if (!users.isEmpty()) {
            notes.accept("Kafka does not export credentials; create these users unless they log in with a certificate"
                    + " or a JWT: " + Words.printable(String.join(", ", users)));
        }
    }

    /**
     * Deny ACLs come first, so that an interrupted copy allows nothing that Kafka denies. ACLs are stored even if they
     * can match no client, because a later user or setting can change that.
     */
    private static void add(
            ThalwegClient target, List<AccessRule> denied, List<AccessRule> allowed, Consumer<String> notes) {
        AccessAdmin access = target.access().allowingIneffective();
        add(access, denied, (rule, why) -> {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    "ACL_NOT_SUPPORTED",
                    "no allow ACL was copied, because the target rejects " + text(rule) + ": " + why,
                    "remove that ACL in Kafka, or create the ACLs with `thalweg acl` and omit --with-access");
        });

        List<AccessRule> stored = new ArrayList<>(allowed);
        add(access, allowed, (rule, why) -> {
            stored.remove(rule);
            notes.accept("not copied: " + text(rule) + ": " + why);
        });
        stored.addAll(denied);
        new IneffectiveEntries(access).report(stored, List.of(), note -> notes.accept("in the target, " + note));
    }

    private static void add(AccessAdmin target, List<AccessRule> rules, BiConsumer<AccessRule, String> rejected) {
        for (int from = 0; from < rules.size(); from += MAX_RULES_PER_CALL) {
            List<AccessRule> part = rules.subList(from, Math.min(rules.size(), from + MAX_RULES_PER_CALL));
            try {
                Workers.await(target.addRules(part));
            } catch (ThalwegException e) {
                if (e.reason() != ErrorReason.INVALID_REQUEST) {
                    throw e;
                }
                if (part.size() == 1) {
                    rejected.accept(part.get(0), String.valueOf(e.getMessage()));
                } else {
                    part.forEach(rule -> add(target, List.of(rule), rejected));
                }
            }
        }
    }

    private static String text(AclEntry rule) {
        return Words.printable("the ACL `" + Words.of(rule.permission()) + " " + RuleView.grantee(rule) + " "
                + Words.of(rule.operation()) + " " + RuleView.name(rule.resource()) + "`");
    }
}
