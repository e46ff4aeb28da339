package io.thalweg.broker.config;

import io.thalweg.broker.security.authentication.jwt.ClaimChecks;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Rejects an issuer that signs the tokens of all its customers, unless a required claim selects among them. Pure. */
final class SharedIssuers {

    private static final String GOOGLE = "(https://)?accounts\\.google\\.com/?";

    /**
     * @param issuer a regular expression
     * @param claims each names a customer or something that only one customer has; the error suggests the first
     */
    private record Shared(String issuer, List<String> claims) {
        static Shared at(String address, String claims) {
            return new Shared("https://" + address.replace(".", "\\.") + "/?", List.of(claims.split(" ")));
        }
    }

    private static final List<Shared> KNOWN = List.of(
            new Shared(GOOGLE, List.of("hd", "email", "sub")),
            Shared.at(
                    "token.actions.githubusercontent.com",
                    "repository_owner_id repository_owner repository_id repository enterprise_id enterprise"
                            + " workflow_ref sub"),
            Shared.at("gitlab.com", "namespace_id namespace_path project_id project_path groups_direct email sub"),
            Shared.at("agent.buildkite.com", "organization_slug organization_id pipeline_id sub"),
            Shared.at(
                    "app(.eu)?.terraform.io",
                    "terraform_organization_id terraform_organization_name terraform_project_id"
                            + " terraform_workspace_id sub"),
            Shared.at("oidc.vercel.com", "owner_id owner project_id sub"),
            Shared.at("api.pulumi.com/oidc", "org sub"),
            Shared.at("api.pulumi.com/oidc/v2", "https://pulumi.com/org_id https://pulumi.com/org sub"),
            // The tenant of all personal Microsoft accounts.
            Shared.at("login.microsoftonline.com/9188040d-6c67-4c5b-b112-36a304b66dad/v2.0", "oid sub"),
            Shared.at("(appleid.apple.com|login.salesforce.com)", "sub email"));

    private SharedIssuers() {}

    static void check(SecuritySettings security, Consumer<String> warnings) throws SettingsException {
        if (security.oidc() != null) {
            check("oidc", security.oidc().issuer(), security.oidc().checks());
        }
        if (security.ci() != null) {
            check(
                    "oidc.ci",
                    security.ci().rules().issuer(),
                    security.ci().rules().checks());
        }
        SsoSettings sso = security.sso();
        if (sso != null) {
            check("sso", sso.issuer(), sso.checks());
            if (sso.issuer().matches(GOOGLE) && sso.scopes().contains("offline_access")) {
                warnings.accept("sso.scopes contains offline_access, which Google rejects. Remove it, and set "
                        + SsoRequests.PARAMETERS + " to access_type=offline,prompt=consent.");
            }
        }
    }

    private static void check(String prefix, @Nullable String issuer, ClaimChecks checks) throws SettingsException {
        for (Shared shared : KNOWN) {
            if (issuer != null
                    && issuer.matches(shared.issuer())
                    && shared.claims().stream().noneMatch(checks.required()::containsKey)) {
                throw new SettingsException(
                        prefix + ".required.claims does not name your organization",
                        prefix + ".issuer is " + issuer + ", which serves all its customers, so tokens of other"
                                + " organizations could log in.",
                        "Add " + shared.claims().getFirst() + "=VALUE to " + prefix + ".required.claims, or one of: "
                                + String.join(
                                        ", ",
                                        shared.claims()
                                                .subList(1, shared.claims().size())) + ".");
            }
        }
    }
}
