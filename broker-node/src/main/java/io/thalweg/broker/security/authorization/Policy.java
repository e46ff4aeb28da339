package io.thalweg.broker.security.authorization;

import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.User;
import io.thalweg.metadata.model.access.UserNames;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Mode, users and rules of one access index. A user's rules are indexed when they are first needed. Thread-safe. */
public final class Policy {
    private final AccessImage access;

    /** Only of users who have rules, so the bound on rules bounds it. */
    private final Map<String, RuleIndex> indexed = new ConcurrentHashMap<>();

    public Policy(AccessImage access) {
        this.access = access;
    }

    /** The access index: while it stays the same, so do all decisions. */
    public long index() {
        return access.index();
    }

    public AccessImage access() {
        return access;
    }

    public AccessMode mode() {
        return access.mode();
    }

    /** The grants of a name that was proved, or of the anonymous caller, whose name is empty. */
    public Grants grants(String user) {
        if (user.isEmpty()) {
            return Grants.ANONYMOUS;
        }
        User entry = access.user(user);
        if (entry != null && entry.disabled()) {
            return Grants.DISABLED_USER;
        }
        if (user.equals(UserNames.ADMIN) || (entry != null && entry.superUser())) {
            return Grants.SUPER_USER;
        }
        return Grants.of(rulesOf(user), rulesOf(UserNames.EVERYONE));
    }

    /** Whether the user gets through in the present mode. */
    public boolean permits(String user, Right right) {
        return mode() != AccessMode.ENFORCE || grants(user).allows(right);
    }

    private RuleIndex rulesOf(String user) {
        Set<AccessRule> rules = access.rulesOf(user);
        return rules.isEmpty() ? RuleIndex.EMPTY : indexed.computeIfAbsent(user, name -> new RuleIndex(rules));
    }
}
