package io.thalweg.deploy;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.fabric8.kubernetes.api.model.EnvVar;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.Setting;
import io.thalweg.broker.config.SettingCatalogue;
import io.thalweg.broker.config.SsoRequests;
import io.thalweg.broker.config.SsoSettings;
import io.thalweg.broker.security.authentication.jwt.ClaimChecks;
import io.thalweg.broker.security.authentication.jwt.ClaimRules;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** The manual's examples of single sign-on, as a broker reads them. */
final class SingleSignOnManifestsTest {
    private static final String PAGE = "security.md";
    private static final String ISSUER = "https://login.example/realms/main";

    @TempDir
    private Path directory;

    @BeforeAll
    static void requirePrograms() {
        assumeTrue(Kustomize.isInstalled() && Program.isInstalled("helm"), "kubectl or helm is not installed");
    }

    @Test
    void shouldConfigureBothIssuersWithTheChart() throws Exception {
        Path values = Files.writeString(
                directory.resolve("values.yaml"),
                Overlays.onPage(PAGE, "clientId") + Overlays.onPage("kubernetes.md", "console.example.com"));
        var release = new RenderedOverlay(
                directory,
                Helm.render(
                        "thalweg",
                        "--values=" + values,
                        "--set=certManager.enabled=true,networkPolicy.enabled=true",
                        "--set=serviceAccounts.enabled=true,serviceAccounts.rolesClaim=/kubernetes.io/namespace",
                        "--set=sso.clientSecretName=own,sso.cliClientId=cli,sso.caConfigMapName=ca,sso.scopes={openid,email}",
                        "--set=sso.cliClientSecret=open,sso.cliRedirectPort=8250,sso.trustEmail=true",
                        "--set=sso.requiredClaims={hd=a,hd=b},sso.authorizationParameters={access_type=offline}",
                        "--set=ciJobs.issuer=https://ci.example,ciJobs.audience=jobs,ciJobs.userClaim=job",
                        "--set=ciJobs.rolesClaim=repository,ciJobs.requiredClaims={owner=7}"));
        ServerSettings settings = release.settings(1);
        Path secret = Path.of("/run/thalweg/sso/secret");
        Path ca = Path.of("/run/thalweg/sso-ca/ca.crt");

        Schemas.check(release.objects());
        assertThat(settings.security().sso())
                .isEqualTo(new SsoSettings(
                        ISSUER,
                        "thalweg",
                        secret,
                        "cli",
                        "email",
                        "groups",
                        List.of("openid", "email"),
                        ca,
                        new ClaimChecks("aud", Map.of("hd", Set.of("a", "b")), true),
                        new SsoRequests(Map.of("access_type", "offline"), "open", 8250)));
        assertThat(requireNonNull(settings.security().ci()).rules())
                .isEqualTo(new ClaimRules(
                        ClaimRules.Kind.CI,
                        "https://ci.example",
                        Set.of("jobs"),
                        "job",
                        "repository",
                        new ClaimChecks("aud", Map.of("owner", Set.of("7")), false)));
        assertThat(settings.console().url()).hasToString("https://console.example.com");
        assertThat(requireNonNull(settings.security().oidc()).rolesClaim()).isEqualTo("/kubernetes.io/namespace");
        assertThat(release.volumeOf(secret).getSecret().getSecretName()).isEqualTo("own");
        assertThat(release.volumeOf(ca).getConfigMap().getName()).isEqualTo("ca");
        assertEgressIsOpen(release);
    }

    @Test
    void shouldConfigureBothIssuersWithKustomize() throws Exception {
        var overlay = new RenderedOverlay(new Overlays(directory)
                .write(
                        "mine",
                        Overlays.onPage(PAGE, "components/sso").replace("../production", "../service-accounts")));
        overlay.container().getEnv().forEach(variable -> resolveFromConfigMap(variable, overlay));
        assertThat(overlay.container().getEnv())
                .extracting(EnvVar::getName)
                .containsAll(SettingCatalogue.ALL.stream()
                        .filter(setting -> setting.key().startsWith("sso."))
                        .map(Setting::environmentName)
                        .toList());
        // Kubernetes omits a variable whose optional key is absent.
        overlay.container().getEnv().removeIf(variable -> "".equals(variable.getValue()));
        ServerSettings settings = overlay.settings(1);

        Schemas.check(overlay.objects());
        assertThat(requireNonNull(settings.security().sso()))
                .extracting(
                        SsoSettings::issuer, SsoSettings::cliClientId, SsoSettings::userClaim, SsoSettings::rolesClaim)
                .containsExactly(ISSUER, "thalweg", "email", "groups");
        assertThat(settings.console().url()).hasToString("https://console.example.com");
        assertThat(settings.security().oidc()).isNotNull();
        assertThat(overlay.volumeOf(Path.of("/run/thalweg/sso/secret"))
                        .getSecret()
                        .getOptional())
                .isTrue();
        assertEgressIsOpen(overlay);
    }

    private static void resolveFromConfigMap(EnvVar variable, RenderedOverlay overlay) {
        var reference =
                variable.getValueFrom() == null ? null : variable.getValueFrom().getConfigMapKeyRef();
        if (reference != null) {
            JsonNode configMap = overlay.object("ConfigMap", reference.getName());
            assertThat(configMap.at("/metadata/namespace").asString(""))
                    .isEqualTo(overlay.set().getMetadata().getNamespace());
            variable.setValue(configMap.get("data").path(reference.getKey()).asString(""));
            variable.setValueFrom(null);
        }
    }

    private static void assertEgressIsOpen(RenderedOverlay release) {
        assertThat(release.object("NetworkPolicy", "thalweg")
                        .at("/spec/policyTypes")
                        .toString())
                .isEqualTo("[\"Ingress\"]");
    }
}
