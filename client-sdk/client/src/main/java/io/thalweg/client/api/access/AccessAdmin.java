package io.thalweg.client.api.access;

import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Manages users, tokens, ACLs, quotas and the access mode. Thread-safe. Retries, errors and callbacks work as in
 * {@code Admin}. Unless stated otherwise, every method requires a super user, in every access mode. A client that
 * authenticates with an API token cannot set passwords or create tokens.
 *
 * <p>A change completes when all active brokers have applied it, but waits at most 2 s for an unresponsive broker. Its
 * result is false if nothing had to change. This includes a retry after an attempt that succeeded but whose response
 * was lost.
 */
public interface AccessAdmin {

    /** Returns the identity under which this client is authenticated. Requires no permission. */
    CompletableFuture<Identity> whoAmI();

    /** Like {@link #whoAmI}, but also returns the roles. */
    default CompletableFuture<CallerDescription> describeCaller() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("describeCaller"));
    }

    /**
     * Creates a user. Fails with {@code USER_EXISTS} if the user exists with different attributes. The password is
     * hashed on the calling thread.
     */
    CompletableFuture<Boolean> createUser(NewUser user);

    /**
     * Sets a user's password, which is hashed on the calling thread. Users who logged in with a password may change
     * their own. Like all changes to a user, it fails with {@code USER_NOT_FOUND} if the user has not been created.
     */
    CompletableFuture<Boolean> setPassword(String user, String password);

    CompletableFuture<Boolean> removePassword(String user);

    CompletableFuture<Boolean> setSuperUser(String user, boolean superUser);

    /** Disables or enables a user. A disabled user cannot authenticate with any kind of credential. */
    CompletableFuture<Boolean> setDisabled(String user, boolean disabled);

    /** Deletes a user together with the user's tokens, quota and allow ACLs. Deny ACLs are kept. */
    CompletableFuture<Boolean> deleteUser(String user);

    /** Lists all users, sorted by name. */
    CompletableFuture<List<UserDescription>> listUsers();

    /**
     * Generates an API token locally and stores its hash in the cluster. Users who logged in with a password may create
     * their own tokens.
     */
    CompletableFuture<CreatedToken> createToken(NewToken token);

    /** Revokes a token and closes the streams that use it. All users may revoke their own tokens. */
    CompletableFuture<Boolean> revokeToken(String tokenId);

    /** Lists tokens, including expired ones. A super user sees all tokens; other users see their own. */
    CompletableFuture<List<TokenDescription>> listTokens();

    CompletableFuture<List<TokenDescription>> listTokens(String user);

    /**
     * Atomically adds up to 500 ACLs, and returns the ones that did not exist yet. Fails with {@code INVALID_REQUEST}
     * if an ACL {@linkplain Resource#whyUnmatchable can match no name}, or if a new ACL
     * {@linkplain #findIneffectiveAcls can match no client}.
     */
    CompletableFuture<List<AccessRule>> addRules(Collection<AccessRule> rules);

    /** Removes up to 500 ACLs by exact match, and returns the ones that existed. */
    CompletableFuture<List<AccessRule>> removeRules(Collection<AccessRule> rules);

    /** Lists the ACLs of all users, sorted by user and resource. {@link #listAcls} also lists those of roles. */
    CompletableFuture<List<AccessRule>> listRules();

    /** Lists the ACLs whose user is exactly this name. */
    CompletableFuture<List<AccessRule>> listRules(String user);

    /** Like {@link #addRules}, but also accepts the ACLs of roles. */
    default CompletableFuture<List<AclEntry>> addAcls(Collection<? extends AclEntry> acls) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("addAcls"));
    }

    /** Like {@link #removeRules}, but also accepts the ACLs of roles. */
    default CompletableFuture<List<AclEntry>> removeAcls(Collection<? extends AclEntry> acls) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("removeAcls"));
    }

    /**
     * Lists the ACLs of all users and roles. Like {@link #listRules}, it accepts the permission {@code DESCRIBE} on the
     * cluster instead of a super user, if the broker setting {@code access.listing} allows that.
     */
    default CompletableFuture<List<AclEntry>> listAcls() {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("listAcls"));
    }

    /**
     * Returns the decision that {@link AccessMode#ENFORCE} would make, regardless of the current mode. The resource
     * must be a name, not a prefix.
     */
    CompletableFuture<AccessDecision> test(String user, Operation operation, Resource resource);

    /**
     * Like {@link #test}, for a user whose JWT has these roles.
     *
     * @param user may be empty if there are roles, for a user without ACLs of their own
     */
    default CompletableFuture<RoleDecision> testWithRoles(
            String user, Collection<String> roles, Operation operation, Resource resource) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("testWithRoles"));
    }

    /**
     * Replaces the quota of a user, a client id or both. A quota without limits removes the existing quota. In an open
     * cluster without users and ACLs, anyone may set and list quotas.
     */
    CompletableFuture<Boolean> setQuota(Quota quota);

    /** Lists all quotas. Like {@link #listAcls}, but the permission is {@code DESCRIBE_CONFIGS}. */
    CompletableFuture<List<Quota>> listQuotas();

    /**
     * Returns those of the ACLs that can match no client with the settings of the broker that responds, such as an ACL
     * for {@code CN=app} while {@code tls.user} is {@code cn}.
     */
    default CompletableFuture<Map<AclEntry, Ineffective>> findIneffectiveAcls(Collection<? extends AclEntry> acls) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("findIneffectiveAcls"));
    }

    /** Like {@link #findIneffectiveAcls}, for quotas. */
    default CompletableFuture<Map<Quota, Ineffective>> findIneffectiveQuotas(Collection<Quota> quotas) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException("findIneffectiveQuotas"));
    }

    /**
     * Returns a view that also stores ACLs and quotas that can match no client. It is for copies, which must not lose a
     * deny ACL, and for callers that create the user afterwards.
     */
    default AccessAdmin allowingIneffective() {
        return this;
    }

    /**
     * Sets the access mode. {@link AccessMode#ENFORCE} fails with {@code BROKER_NOT_SECURED} unless all brokers require
     * TLS.
     */
    CompletableFuture<Boolean> setMode(AccessMode mode);

    /**
     * Returns the security status of the cluster. Queries every broker, which takes a few seconds if one does not
     * respond.
     */
    CompletableFuture<AccessStatus> status();
}
