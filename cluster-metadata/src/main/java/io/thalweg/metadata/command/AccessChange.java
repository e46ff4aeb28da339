package io.thalweg.metadata.command;

import io.thalweg.metadata.model.access.AccessLimits;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.ApiToken;
import io.thalweg.metadata.model.access.Quota;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.access.UserNames;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link Command.ChangeAccess} does. Constructors throw {@code IllegalArgumentException} with a sentence for the
 * operator.
 */
public sealed interface AccessChange {

    /** Calls the method of the handler that belongs to this change. */
    <R> R dispatch(Handler<R> handler);

    /** One method per change. */
    interface Handler<R> {
        R createUser(CreateUser change);

        R alterUser(AlterUser change);

        R deleteUser(DeleteUser change);

        R createToken(CreateToken change);

        R revokeToken(RevokeToken change);

        R addRules(AddRules change);

        R removeRules(RemoveRules change);

        R setQuota(SetQuota change);

        R setMode(SetMode change);
    }

    /** Makes the entry of a user. */
    record CreateUser(String name, boolean superUser, boolean disabled, List<ScramVerifier> verifiers)
            implements AccessChange {

        public CreateUser {
            UserNames.check(name);
            verifiers = ScramVerifier.ordered(verifiers);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.createUser(this);
        }
    }

    /** Changes the entry of a user; what is null stays. Empty verifiers remove the password. */
    record AlterUser(
            String name,
            @Nullable Boolean superUser,
            @Nullable Boolean disabled,
            @Nullable List<ScramVerifier> verifiers)
            implements AccessChange {

        public AlterUser {
            UserNames.check(name);
            verifiers = verifiers == null ? null : ScramVerifier.ordered(verifiers);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.alterUser(this);
        }
    }

    /** Removes entry, tokens, quota and allow rules. Deny rules stay: a certificate may still prove the name. */
    record DeleteUser(String name) implements AccessChange {

        public DeleteUser {
            UserNames.check(name);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.deleteUser(this);
        }
    }

    /** Adds a token, and removes those of its user that had expired when it was made. */
    record CreateToken(ApiToken token) implements AccessChange {

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.createToken(this);
        }
    }

    /** Removes a token. */
    record RevokeToken(String id) implements AccessChange {

        public RevokeToken {
            ApiToken.checkId(id);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.revokeToken(this);
        }
    }

    /** Adds all of these rules, or none. */
    record AddRules(List<AccessRule> rules) implements AccessChange {

        public AddRules {
            rules = bounded(rules);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.addRules(this);
        }
    }

    /** Removes exactly these rules. */
    record RemoveRules(List<AccessRule> rules) implements AccessChange {

        public RemoveRules {
            rules = bounded(rules);
        }

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.removeRules(this);
        }
    }

    /** Replaces the quota of a user; {@link Quota#none} removes it. */
    record SetQuota(Quota quota) implements AccessChange {

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.setQuota(this);
        }
    }

    /** Sets the access mode. */
    record SetMode(AccessMode mode) implements AccessChange {

        @Override
        public <R> R dispatch(Handler<R> handler) {
            return handler.setMode(this);
        }
    }

    private static List<AccessRule> bounded(List<AccessRule> rules) {
        if (rules.isEmpty() || rules.size() > AccessLimits.MAX_RULES_AT_ONCE) {
            throw new IllegalArgumentException(
                    "specify 1 to " + AccessLimits.MAX_RULES_AT_ONCE + " ACLs per request, not " + rules.size());
        }
        return rules.stream().distinct().toList();
    }
}
