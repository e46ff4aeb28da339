package io.thalweg.cli.grantee;

import com.google.protobuf.InvalidProtocolBufferException;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.AclEntry;
import io.thalweg.client.api.access.rule.Permission;
import io.thalweg.client.api.access.rule.RoleRule;
import io.thalweg.client.internal.rpc.WireCalls;
import io.thalweg.metadata.model.access.UserNames;
import io.thalweg.proto.v1.DescribeLoginResponse;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds names that lack the prefix of single sign-on in a cluster that has it. Such a name is valid, because passwords,
 * certificates and {@code oidc.*} have no prefix, so the tools warn instead of refusing it. For one thread.
 */
public final class SsoPrefix {
    public static final String TEXT = UserNames.SSO_PREFIX;

    private final Supplier<DescribeLoginResponse> query;
    private @Nullable DescribeLoginResponse login;

    /** @param query describes the cluster's single sign-on; called at most once, and only if a name needs it */
    public SsoPrefix(Supplier<DescribeLoginResponse> query) {
        this.query = query;
    }

    public static SsoPrefix of(ThalwegClient client) {
        return new SsoPrefix(() -> describeLogin(client));
    }

    private DescribeLoginResponse login() {
        if (login == null) {
            login = query.get();
        }
        return login;
    }

    /** A warning if the user name has the prefix, but not the form of the claim that names people. */
    public Optional<String> claimWarning(String user) {
        if (!user.startsWith(TEXT) || login().getNeededClaimsCount() == 0) {
            return Optional.empty();
        }
        String claim = login().getNeededClaims(0);
        boolean differs =
                UserNames.isEmailAddress(user) ? claim.equals("sub") || claim.equals("oid") : claim.equals("email");
        return differs
                ? Optional.of("sso.user.claim is " + claim + ", so this name probably matches nobody; specify " + TEXT
                        + " and the person's value of that claim, as in the audit log")
                : Optional.empty();
    }

    /** Whether the name of a user or role lacks the prefix. */
    public boolean isMissing(String name) {
        if (name.isEmpty() || name.equals(AccessRule.ANY_USER) || name.startsWith(TEXT) || name.startsWith("ci:")) {
            return false;
        }
        return !login().getIssuer().isEmpty();
    }

    /** Most allow ACLs of users are for applications, and a mistake shows as a denial, so only addresses count. */
    public boolean isMissing(AclEntry acl) {
        String name = nameIn(acl);
        if (acl instanceof RoleRule) {
            return isMissing(name);
        }
        return acl.permission() == Permission.DENY
                ? isMissingInRestriction(name)
                : UserNames.isEmailAddress(name) && isMissing(name);
    }

    /** For a deny ACL or a quota. Those of an email address also apply with the prefix. */
    public boolean isMissingInRestriction(String user) {
        return !UserNames.isSamePerson(user, addTo(user)) && isMissing(user);
    }

    /** The user or role of the ACL. */
    public static String nameIn(AclEntry acl) {
        return acl instanceof RoleRule rule ? rule.role() : ((AccessRule) acl).user();
    }

    /** The name that single sign-on would give. */
    public static String addTo(String name) {
        return TEXT + name.replaceFirst("(?i)^" + TEXT, "");
    }

    public static String warning(String name) {
        return name + " lacks the prefix " + TEXT + ", so this does not affect anyone who logs in with single sign-on;"
                + " for that, specify " + addTo(name);
    }

    private static DescribeLoginResponse describeLogin(ThalwegClient client) {
        try {
            byte[] response = new WireCalls(client.admin())
                    .ask("thalweg.v1.AuthService/DescribeLogin", new byte[0])
                    .join();
            return DescribeLoginResponse.parseFrom(response);
        } catch (InvalidProtocolBufferException | CompletionException e) {
            throw ThalwegException.from(e);
        }
    }
}
