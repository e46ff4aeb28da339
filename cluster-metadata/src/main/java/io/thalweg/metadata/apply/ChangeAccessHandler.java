package io.thalweg.metadata.apply;

import io.thalweg.metadata.command.AccessChange;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.AccessEdit;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.image.ImageEdit;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.access.AccessLimits;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.ApiToken;
import io.thalweg.metadata.model.access.Permission;
import io.thalweg.metadata.model.access.Quota;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.User;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Changes of users, tokens, rules, quotas and the access mode. Each is made on a copy, which becomes part of the image
 * only if it was planned on the present version and stays within {@link AccessLimits}.
 */
final class ChangeAccessHandler implements AccessChange.Handler<CommandReply> {

    private final ImageEdit edit;
    private final AccessImage before;
    private final AccessEdit next;

    private ChangeAccessHandler(ImageEdit edit) {
        this.edit = edit;
        this.before = edit.access();
        this.next = before.edit();
    }

    static CommandReply handle(ImageEdit edit, Command.ChangeAccess command) {
        if (edit.counters().featureLevel() < FeatureLevel.ACCESS) {
            return FinaliseFeaturesHandler.notFinalised(FeatureLevel.ACCESS);
        }
        return new ChangeAccessHandler(edit).change(command);
    }

    private CommandReply change(Command.ChangeAccess command) {
        CommandReply reply = command.change().dispatch(this);
        if (!reply.accepted() || !next.changed()) {
            return reply;
        }
        if (isStale(command)) {
            return CommandReply.rejected(
                    RejectionReason.STALE_VERSION, "users or ACLs were changed concurrently; try again");
        }
        if (command.bySuperUser()) {
            next.version(edit.index());
        }
        if (before.saltSeed().length() == 0) {
            next.saltSeed(command.saltSeed());
        }
        AccessImage after = next.image(edit.index());
        CommandReply bounded = checkBounds(after);
        if (bounded.accepted()) {
            edit.access(after);
        }
        return bounded;
    }

    /** A password is replaced as a whole, so it must be planned on the one that the user has now. */
    private boolean isStale(Command.ChangeAccess command) {
        User replaced = command.change() instanceof AccessChange.AlterUser alter && alter.verifiers() != null
                ? before.user(alter.name())
                : null;
        return before.version() > command.plannedIndex()
                || replaced != null && replaced.sessionEpoch() > command.plannedIndex();
    }

    @Override
    public CommandReply createUser(AccessChange.CreateUser change) {
        if (lacksLevelFor(change.verifiers())) {
            return shortSalt();
        }
        User old = before.user(change.name());
        long epoch = old == null ? edit.index() : old.sessionEpoch();
        User user = new User(change.name(), change.superUser(), change.disabled(), change.verifiers(), epoch);
        if (old != null && !old.equals(user)) {
            return new CommandReply.Rejected(
                    RejectionReason.USER_EXISTS,
                    "user '" + old.name() + "' already exists",
                    Map.of("user", old.name()));
        }
        next.put(user);
        return CommandReply.done();
    }

    @Override
    public CommandReply alterUser(AccessChange.AlterUser change) {
        User old = before.user(change.name());
        if (old == null) {
            return notFound(change.name());
        }
        boolean superUser = Objects.requireNonNullElse(change.superUser(), old.superUser());
        boolean disabled = Objects.requireNonNullElse(change.disabled(), old.disabled());
        List<ScramVerifier> verifiers = Objects.requireNonNullElse(change.verifiers(), old.verifiers());
        if (lacksLevelFor(verifiers)) {
            return shortSalt();
        }
        boolean sessionsEnd = (disabled && !old.disabled()) || !verifiers.equals(old.verifiers());
        next.put(new User(old.name(), superUser, disabled, verifiers, sessionsEnd ? edit.index() : old.sessionEpoch()));
        return CommandReply.done();
    }

    /** Older brokers cannot decode such a command. Brokers apply a change to their image before they propose it. */
    private boolean lacksLevelFor(List<ScramVerifier> verifiers) {
        return edit.counters().featureLevel() < FeatureLevel.SHORT_SALTS
                && verifiers.stream().anyMatch(ScramVerifier::hasShortSalt);
    }

    private static CommandReply shortSalt() {
        return FinaliseFeaturesHandler.notFinalised("a salt of fewer than 16 bytes", FeatureLevel.SHORT_SALTS);
    }

    @Override
    public CommandReply deleteUser(AccessChange.DeleteUser change) {
        next.removeUser(change.name());
        before.quotas().stream()
                .filter(quota -> quota.user().equals(change.name()))
                .map(Quota::withoutLimits)
                .forEach(next::put);
        before.rulesOf(change.name()).stream()
                .filter(rule -> rule.permission() == Permission.ALLOW)
                .forEach(next::remove);
        return CommandReply.done();
    }

    @Override
    public CommandReply createToken(AccessChange.CreateToken change) {
        ApiToken token = change.token();
        if (before.user(token.user()) == null) {
            return notFound(token.user());
        }
        ApiToken old = before.token(token.id());
        if (old != null) {
            // A client's retry has another time of creation.
            return old.user().equals(token.user()) && old.hash().equals(token.hash())
                    ? CommandReply.done()
                    : CommandReply.rejected(
                            RejectionReason.INVALID_REQUEST,
                            "another token has the id " + token.id() + "; create a new token");
        }
        if (token.expiredAt(token.createdMillis())) {
            return CommandReply.rejected(
                    RejectionReason.INVALID_REQUEST, "the token's expiry time is in the past; check it and your clock");
        }
        List<ApiToken> own = before.tokensOf(token.user());
        List<ApiToken> expired = own.stream()
                .filter(each -> each.expiredAt(token.createdMillis()))
                .toList();
        if (own.size() - expired.size() >= AccessLimits.MOST_TOKENS_OF_USER) {
            return tooMany("user '" + token.user() + "'", AccessLimits.MOST_TOKENS_OF_USER, "tokens");
        }
        expired.forEach(each -> next.removeToken(each.id()));
        next.put(token);
        return CommandReply.done();
    }

    @Override
    public CommandReply revokeToken(AccessChange.RevokeToken change) {
        next.removeToken(change.id());
        return CommandReply.done();
    }

    @Override
    public CommandReply addRules(AccessChange.AddRules change) {
        return changeRules(change.rules(), next::put);
    }

    @Override
    public CommandReply removeRules(AccessChange.RemoveRules change) {
        return changeRules(change.rules(), next::remove);
    }

    private CommandReply changeRules(List<AccessRule> rules, Consumer<AccessRule> change) {
        if (edit.counters().featureLevel() < FeatureLevel.QUEUES
                && rules.stream().anyMatch(AccessRule::isAboutGroupSettings)) {
            return FinaliseFeaturesHandler.notFinalised("an ACL for the settings of a group", FeatureLevel.QUEUES);
        }
        if (edit.counters().featureLevel() < FeatureLevel.ROLES
                && rules.stream().anyMatch(AccessRule::hasRole)) {
            return FinaliseFeaturesHandler.notFinalised("an ACL for a role", FeatureLevel.ROLES);
        }
        rules.forEach(change);
        return CommandReply.done();
    }

    @Override
    public CommandReply setQuota(AccessChange.SetQuota change) {
        if (change.quota().hasClientId() && edit.counters().featureLevel() < FeatureLevel.CLIENT_QUOTAS) {
            return FinaliseFeaturesHandler.notFinalised("a quota by client id", FeatureLevel.CLIENT_QUOTAS);
        }
        next.put(change.quota());
        return CommandReply.done();
    }

    /** Fenced brokers count too: one that was only cut off comes back without registering anew. */
    @Override
    public CommandReply setMode(AccessChange.SetMode change) {
        String plaintext = edit.base().brokers().stream()
                .filter(broker -> !broker.security().tlsRequired())
                .map(broker -> broker.id().toString())
                .collect(Collectors.joining(","));
        if (change.mode() == AccessMode.ENFORCE && !plaintext.isEmpty()) {
            return new CommandReply.Rejected(
                    RejectionReason.BROKER_NOT_SECURED,
                    "enforce needs tls.mode = required on every broker; secure or decommission these: " + plaintext,
                    Map.of("brokers", plaintext));
        }
        next.mode(change.mode());
        return CommandReply.done();
    }

    private static CommandReply checkBounds(AccessImage access) {
        if (access.users().size() > AccessLimits.MOST_USERS) {
            return tooMany("a cluster", AccessLimits.MOST_USERS, "users");
        }
        if (access.tokens().size() > AccessLimits.MOST_TOKENS) {
            return tooMany("a cluster", AccessLimits.MOST_TOKENS, "tokens");
        }
        if (access.ruleCount() > AccessLimits.MAX_RULES) {
            return tooMany("a cluster", AccessLimits.MAX_RULES, "ACLs");
        }
        if (access.quotas().size() > AccessLimits.MOST_QUOTAS) {
            return tooMany("a cluster", AccessLimits.MOST_QUOTAS, "quotas");
        }
        return CommandReply.done();
    }

    private static CommandReply tooMany(String owner, int limit, String what) {
        return new CommandReply.Rejected(
                RejectionReason.ACCESS_LIMIT_REACHED,
                owner + " may have at most " + limit + " " + what + "; remove some first",
                Map.of("limit", Integer.toString(limit)));
    }

    private static CommandReply notFound(String user) {
        return new CommandReply.Rejected(
                RejectionReason.USER_NOT_FOUND,
                "user '" + user + "' does not exist; create it first",
                Map.of("user", user));
    }
}
