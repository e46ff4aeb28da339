package io.thalweg.cli.apply;

import io.thalweg.cli.copy.TargetAccess;
import io.thalweg.cli.copy.Workers;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.Identity;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.UserDescription;
import io.thalweg.client.api.access.rule.AclEntry;
import java.util.List;
import java.util.Optional;

/** The users, ACLs and quotas of a cluster, and the super user who read them. */
record ExistingAccess(Identity caller, List<UserDescription> users, List<AclEntry> rules, List<Quota> quotas) {

    /** Explains why a caller who is not a super user has no access. */
    static String obstacle(Identity caller) {
        String requirement = "users, ACLs and quotas require ";
        if (caller.credential() == Identity.CredentialKind.NONE) {
            return requirement + "a super user, but the connection is anonymous;"
                    + " use a cluster with TLS, and a credential such as --token-file";
        }
        return requirement + "a super user, and '" + caller.user() + "' is not one";
    }

    static ExistingAccess read(AccessAdmin access, Identity caller) {
        return new ExistingAccess(
                caller,
                Workers.await(access.listUsers()),
                Workers.await(access.listAcls()),
                Workers.await(access.listQuotas()));
    }

    /** For a caller who is not a super user. Empty unless the cluster is open, and has no users or ACLs. */
    static Optional<ExistingAccess> readUnsecured(ThalwegClient client, Identity caller) {
        if (caller.mode() != AccessMode.OPEN) {
            return Optional.empty();
        }
        return TargetAccess.quotasIfPermitted(client)
                .map(quotas -> new ExistingAccess(caller, List.of(), List.of(), quotas));
    }
}
