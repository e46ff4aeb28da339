package io.thalweg.client.api.access;

import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Manages users, tokens, rules, quotas and the access mode. Thread-safe; retries, errors and callbacks are those of
 * {@code Admin}. Each call needs a super user, in every mode, unless it says otherwise. A client with an API token can
 * neither set passwords nor create tokens.
 *
 * <p>A change completes when all active brokers go by it, but waits at most 2 s for one that does not answer. Its
 * result says whether anything changed: false if all was as wanted, which an attempt whose answer got lost may have
 * brought about.
 */
public interface AccessAdmin {

    /** Whom the cluster takes this client for. Anybody may ask. */
    CompletableFuture<Identity> whoAmI();

    /** Fails with {@code USER_EXISTS} if the name has another entry. Hashes a password on the calling thread. */
    CompletableFuture<Boolean> createUser(NewUser user);

    /**
     * Sets a password, which is hashed on the calling thread. A user who logged in by password may set its own. Like
     * the other changes of a user, it fails with {@code USER_NOT_FOUND} without an entry.
     */
    CompletableFuture<Boolean> setPassword(String user, String password);

    CompletableFuture<Boolean> removePassword(String user);

    CompletableFuture<Boolean> setSuperUser(String user, boolean superUser);

    /** No credential of a disabled user counts, of whatever kind. */
    CompletableFuture<Boolean> setDisabled(String user, boolean disabled);

    /** Removes the entry, the tokens, the quota and the rules that allow. Rules that deny stay. */
    CompletableFuture<Boolean> deleteUser(String user);

    /** All entries in order of their names. */
    CompletableFuture<List<UserDescription>> listUsers();

    /** Makes a token here and gives the cluster its hash. A user who logged in by password may create its own. */
    CompletableFuture<CreatedToken> createToken(NewToken token);

    /** Ends a token and the streams that use it. Every user may revoke its own. */
    CompletableFuture<Boolean> revokeToken(String tokenId);

    /** All tokens for a super user, else its own; expired ones too. */
    CompletableFuture<List<TokenDescription>> listTokens();

    CompletableFuture<List<TokenDescription>> listTokens(String user);

    /**
     * Adds all or none of at most 500 rules. Completes with those that were not there. Fails with {@code
     * INVALID_REQUEST} if a rule {@linkplain Resource#whyUnmatchable can match no name}.
     */
    CompletableFuture<List<AccessRule>> addRules(Collection<AccessRule> rules);

    /** Removes exactly these rules, at most 500. Completes with those that were there. */
    CompletableFuture<List<AccessRule>> removeRules(Collection<AccessRule> rules);

    /** All rules in order of user and resource. */
    CompletableFuture<List<AccessRule>> listRules();

    /** The rules that are written for exactly this name. */
    CompletableFuture<List<AccessRule>> listRules(String user);

    /** What {@link AccessMode#ENFORCE} answers, whatever the mode is. The resource is a name, not a prefix. */
    CompletableFuture<AccessDecision> test(String user, Operation operation, Resource resource);

    /** Replaces the quota of a user; one without any limit removes it. */
    CompletableFuture<Boolean> setQuota(Quota quota);

    CompletableFuture<List<Quota>> listQuotas();

    /** {@link AccessMode#ENFORCE} fails with {@code BROKER_NOT_SECURED} unless all brokers require TLS. */
    CompletableFuture<Boolean> setMode(AccessMode mode);

    /** Asks every broker, which takes some seconds if one does not answer. */
    CompletableFuture<AccessStatus> status();
}
