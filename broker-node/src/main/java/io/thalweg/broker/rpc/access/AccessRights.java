package io.thalweg.broker.rpc.access;

import io.thalweg.broker.rpc.RejectedException;
import io.thalweg.broker.security.authentication.CredentialKind;
import io.thalweg.broker.security.authentication.Principal;
import io.thalweg.broker.security.authorization.Policy;
import io.thalweg.broker.security.authorization.Right;
import io.thalweg.metadata.command.AccessChange;
import io.thalweg.metadata.image.AccessImage;
import io.thalweg.metadata.model.access.ApiToken;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.UserNames;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Who may see and change access. What is not allowed here by name needs a super user. Pure. */
final class AccessRights {

    private static final String NEEDS_SUPER_USER = "Only a super user may do this, in every access mode.";

    private AccessRights() {}

    /** Throws {@link RejectedException} unless the caller may ask for the change. */
    static void check(AccessCall call, AccessChange change, AccessImage access) throws RejectedException {
        call.requireCredentialIn(access);
        String objection = objection(call, change, call.isSuperUserIn(access) || call.isOpenToAnyoneIn(access));
        if (objection != null) {
            throw call.forbidden("alter", AuditLines.summary(change).resource(), objection);
        }
    }

    /** Throws {@link RejectedException} unless the caller is a super user, or a user who asks for its own data. */
    static void checkRead(AccessCall call, boolean own, AccessImage access) throws RejectedException {
        call.requireCredentialIn(access);
        if (!own && !call.isSuperUserIn(access) && !call.isOpenToAnyoneIn(access)) {
            throw call.forbidden("describe", AuditLines.CLUSTER, NEEDS_SUPER_USER);
        }
    }

    /**
     * Throws {@link RejectedException} unless the caller may list ACLs or quotas. In every access mode, that requires
     * a super user or an ACL.
     *
     * @param needed the operation on the cluster that Kafka requires
     * @param byAcl whether the broker accepts an ACL for it
     */
    static void checkList(AccessCall call, Operation needed, boolean byAcl, AccessImage access)
            throws RejectedException {
        call.requireCredentialIn(access);
        if (call.isSuperUserIn(access) || call.isOpenToAnyoneIn(access)) {
            return;
        }
        Right right = Right.cluster(needed);
        Principal caller = call.principal();
        if (!byAcl
                || !new Policy(access)
                        .grants(caller.name(), caller.roles().names())
                        .allows(right)) {
            throw call.forbidden(
                    right.operationText(),
                    AuditLines.CLUSTER,
                    "This list requires a super user, or the permission " + right.operationText() + " on the cluster"
                            + (byAcl ? "." : " and the broker setting access.listing = acls."));
        }
    }

    /** Throws {@link RejectedException} unless the caller may have verifiers and hashes. */
    static void checkExport(AccessCall call, AccessImage access) throws RejectedException {
        checkRead(call, false, access);
        if (call.principal().kind() == CredentialKind.API_TOKEN) {
            // Passwords can be guessed from verifiers, so a stolen token would outlive its revocation.
            throw call.forbidden(
                    "describe",
                    AuditLines.CLUSTER,
                    "An API token cannot export users. Use a password, a certificate or the admin secret.");
        }
    }

    /** Whether the change is about another user's token, which for this caller does not exist. */
    static boolean isHidden(AccessCall call, AccessChange change, AccessImage access) {
        ApiToken token = change instanceof AccessChange.RevokeToken revoke ? access.token(revoke.id()) : null;
        return token != null && !call.isBy(token.user()) && !call.isSuperUserIn(access);
    }

    private static @Nullable String objection(AccessCall call, AccessChange change, boolean superUser) {
        CredentialKind kind = call.principal().kind();
        if (kind == CredentialKind.API_TOKEN && makesCredential(change)) {
            // A stolen token would outlive its revocation.
            return "An API token cannot create tokens or set passwords."
                    + " Log in with a password, or use the admin secret.";
        }
        if (disablesCaller(call, change) || locksOut(call, change)) {
            return "Users cannot delete, disable or demote themselves, or remove their own password. Ask another super"
                    + " user, or use the admin secret.";
        }
        if (superUser || change instanceof AccessChange.RevokeToken) {
            return null;
        }
        if (!makesOwnCredentialOnly(call, change)) {
            return NEEDS_SUPER_USER;
        }
        return kind == CredentialKind.PASSWORD ? null : "Log in with your password to change it or to create a token.";
    }

    private static boolean makesCredential(AccessChange change) {
        if (change instanceof AccessChange.AlterUser alter) {
            return alter.verifiers() != null && !alter.verifiers().isEmpty();
        }
        return change instanceof AccessChange.CreateToken
                || (change instanceof AccessChange.CreateUser create
                        && !create.verifiers().isEmpty());
    }

    private static boolean makesOwnCredentialOnly(AccessCall call, AccessChange change) {
        if (change instanceof AccessChange.AlterUser alter) {
            return call.isBy(alter.name())
                    && makesCredential(alter)
                    && alter.superUser() == null
                    && alter.disabled() == null;
        }
        return change instanceof AccessChange.CreateToken create
                && call.isBy(create.token().user());
    }

    /** Disabling a user also disables the other names of that person. */
    private static boolean disablesCaller(AccessCall call, AccessChange change) {
        String caller = call.principal().name();
        if (change instanceof AccessChange.CreateUser create) {
            return create.disabled() && UserNames.disables(create.name(), caller);
        }
        return change instanceof AccessChange.AlterUser alter
                && Objects.equals(alter.disabled(), true)
                && UserNames.disables(alter.name(), caller);
    }

    private static boolean locksOut(AccessCall call, AccessChange change) {
        if (change instanceof AccessChange.AlterUser alter && call.isBy(alter.name())) {
            return Objects.equals(alter.superUser(), false)
                    || (alter.verifiers() != null && alter.verifiers().isEmpty());
        }
        return change instanceof AccessChange.DeleteUser delete && call.isBy(delete.name());
    }
}
