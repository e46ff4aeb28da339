package io.thalweg.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.broker.security.authentication.CertificatePart;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class SecuritySettingsTest {

    private static final String BROKER = "cluster.id=00112233-4455-6677-8899-aabbccddeeff broker.id=1 data.dir=/data"
            + " metadata.voters=1@b1:7401:7402 listener.client.advertised=b1:7400 ";

    private final List<String> warnings = new ArrayList<>();

    private ServerSettings read(String assignments) throws SettingsException {
        String all = BROKER
                + assignments
                        .replace("+tls", "tls.certificate=/c tls.key=/k tls.authorities=/a")
                        .replace("+sso", "sso.issuer=https://i sso.client.id=c")
                        .replace("+oidc", "oidc.issuer=https://i oidc.audience=thalweg")
                        .replace(
                                "+local",
                                "listener.client.bind=127.0.0.1:1 listener.peer.bind=[::1]:2 listener.raft.bind=localhost:3");
        return ServerSettings.load(
                null,
                Map.of("THALWEG_PROFILE", "p", "THALWEG_TOKEN_FILE", "/t"),
                List.of(all.split(" ", -1)),
                warnings::add);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tls.certificate=/c                                 | tls.certificate is set without tls.key
            tls.mode=required                                  | tls.mode is set without tls.certificate
            http.tls=true                                      | http.tls is set without tls.certificate
            tls.certificate=/c tls.key=/k                      | tls.ca is needed
            +tls peer.tls.key=/p                               | without peer.tls.certificate
            +tls tls.mode=off                                  | tls.mode = off
            admin.secret.file=/s                               | without TLS
            +local listener.peer.bind=*:2 admin.secret.file=/s | without TLS
            oidc.roles.claim=groups                            | without oidc.issuer
            sso.issuer=https://i                               | without sso.client.id
            console.url=https://c                              | without sso.issuer
            +sso sso.client.secret.file=/s                     | without console.url
            +sso sso.scopes=email                              | sso.scopes = email
            +sso console.url=http://c                          | The value of console.url
            sso.client.id=c sso.issuer=http://127.0.0.1.test   | The value of sso.issuer
            sso.client.id=c sso.issuer=https://i?a             | The value of sso.issuer
            +oidc                                              | without oidc.keys
            oidc.audience=a oidc.keys=https://i/keys           | without oidc.issuer
            +oidc oidc.keys=http://i/keys                      | The value of oidc.keys
            +oidc oidc.keys=https://me:hidden@i/keys           | The value of oidc.keys
            +oidc oidc.keys=/keys oidc.keys.token.file=/t      | oidc.keys is a file
            +tls tls.key=-----BEGINhidden                      | The value of tls.key
            oidc.required.claims=a=b                           | without oidc.issuer
            oidc.audience.claim=client_id                      | without oidc.issuer
            oidc.ci.issuer=https://i                           | without oidc.ci.audience
            oidc.ci.required.claims=a=b                        | without oidc.ci.issuer
            oidc.ci.audience=a oidc.ci.issuer=http://i         | The value of oidc.ci.issuer
            sso.required.claims=a=b                            | without sso.issuer
            +sso sso.required.claims=hd                        | sso.required.claims = hd
            +sso sso.required.claims=hd=                       | sso.required.claims = hd=
            +sso sso.required.claims=hd=a,b                    | sso.required.claims = hd=a,b
            +sso sso.required.claims=hd=a;hd=b                 | sso.required.claims = hd=a;hd=b
            +sso sso.required.claims=hd="a"                    | sso.required.claims = hd="a"
            +sso sso.required.claims=sub=repo:a/*              | contains *
            +sso sso.trust.email=true                          | sso.user.claim is not email
            +sso sso.authorization.parameters=client_id=x      | cannot set client_id
            +sso sso.authorization.parameters=a=1,a=2          | cannot set a
            +sso sso.cli.client.secret=hidden                  | without sso.cli.client.id
            +sso sso.cli.client.id=c sso.cli.client.secret=hidden | for the console's client
            +sso sso.cli.redirect.port=80                      | sso.cli.redirect.port = 80
            +sso sso.cli.redirect.port=65536                   | sso.cli.redirect.port = 65536
            insecure=yes                                       | insecure = yes
            """)
    void shouldRefuse(String assignments, String message) {
        assertThatThrownBy(() -> read(assignments))
                .isInstanceOf(SettingsException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("hidden");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            http.tls=false                               | true
            +tls                                         | true
            +tls tls.mode=preferred admin.secret.file=/s | true
            +local listener.client.bind=127.example:1    | true
            +tls admin.secret.file=/s                    | false
            insecure=true                                | false
            +local admin.secret.file=/s                  | false
            """)
    void shouldKnowWhetherTheBrokerIsExposed(String assignments, boolean exposed) throws SettingsException {
        assertThat(read(assignments).isExposed()).isEqualTo(exposed);
    }

    @ParameterizedTest
    @ValueSource(strings = {"tls", "peer.tls", "oidc.keys", "console.tls"})
    void shouldTakeEachCaUnderBothNames(String prefix) throws SettingsException {
        String base = "+tls +oidc oidc.keys=https://i/keys " + prefix;
        ServerSettings former = read(base + ".authorities=/given");
        ServerSettings current = read(base + ".ca=/given");

        assertThat(current).isEqualTo(former);
        assertThat(current.shown())
                .filteredOn(shown -> shown.value().equals("/given"))
                .extracting(shown -> shown.setting().key())
                .containsExactly(prefix + ".ca");
    }

    @ParameterizedTest
    @ValueSource(strings = {"THALWEG_TLS_CA", "THALWEG_TLS_AUTHORITIES"})
    void shouldTakeTheCaFromBothVariables(String variable) throws SettingsException {
        List<String> assignments = List.of((BROKER + "tls.certificate=/c tls.key=/k").split(" ", -1));

        ServerSettings settings = ServerSettings.load(null, Map.of(variable, "/a"), assignments);

        assertThat(settings.security()).isEqualTo(read("+tls").security());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            tls.key=~/k           | expanded only by shells
            admin.secret.file=~/s | expanded only by shells
            console.tls.ca=~/c    | expanded only by shells
            broker.rack.file=~/r  | expanded only by shells
            console.tls.ca="/c"   | Quotes
            broker.rack.file="/r" | Quotes
            """)
    void shouldSayWhyAPathIsNotWhatItSeems(String assignment, String why) {
        assertThatThrownBy(() -> read("+tls " + assignment))
                .isInstanceOfSatisfying(
                        SettingsException.class, e -> assertThat(e.why()).contains(why));
    }

    @Test
    void shouldTakeForPeersWhatIsNotSetForThem() throws SettingsException {
        TlsSettings tls = Objects.requireNonNull(read("+tls peer.tls.certificate=/pc peer.tls.key=/pk tls.user=uri")
                .security()
                .tls());

        assertThat(tls.peer()).isEqualTo(new TlsPaths("peer.tls", Path.of("/pc"), Path.of("/pk"), Path.of("/a")));
        assertThat(tls.user()).isEqualTo(CertificatePart.URI);
    }

    /** Reading the settings connects to nothing. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sso     | accounts.google.com                      | ''                      | Add hd=
            oidc    | accounts.google.com                      | email_verified=true     | Add hd=
            sso     | accounts.google.com                      | hd=example.com          | ''
            oidc    | token.actions.githubusercontent.com      | ''                      | Add repository_owner_id=
            oidc.ci | token.actions.githubusercontent.com      | ref=refs/heads/main     | Add repository_owner_id=
            oidc.ci | token.actions.githubusercontent.com      | repository_owner_id=7   | ''
            oidc.ci | token.actions.githubusercontent.com/acme | ''                      | ''
            oidc.ci | gitlab.com                               | ''                      | Add namespace_id=
            oidc.ci | gitlab.example.com                       | ''                      | ''
            oidc.ci | api.pulumi.com/oidc/v2                   | ''                      | /org_id=
            oidc.ci | app.terraform.io                         | ''                      | Add terraform_organization_id=
            """)
    void shouldRejectAnIssuerThatServesAllItsCustomers(String prefix, String host, String claims, String advice)
            throws SettingsException {
        String settings =
                "+sso +oidc oidc.keys=/keys oidc.ci.issuer=https://ci oidc.ci.audience=a %s.issuer=https://%s %s.required.claims=%s"
                        .formatted(prefix, host, prefix, claims);

        if (advice.isEmpty()) {
            read(settings);
        } else {
            assertThatThrownBy(() -> read(settings))
                    .isInstanceOfSatisfying(
                            SettingsException.class,
                            e -> assertThat(e.remedy()).contains(advice, " " + prefix + ".required.claims"));
        }
    }

    @Test
    void shouldWarnOfTheScopeThatGoogleRejects() throws SettingsException {
        read("+sso sso.issuer=https://accounts.google.com sso.scopes=openid,offline_access sso.required.claims=hd=a");

        assertThat(warnings).anyMatch(warning -> warning.contains("access_type=offline"));
    }

    @Test
    void shouldGroupTheValuesOfARequiredClaim() throws SettingsException {
        List<String> assignments =
                new ArrayList<>(List.of((BROKER + "sso.issuer=https://i sso.client.id=c").split(" ", -1)));
        assignments.add("sso.required.claims=hd=a, groups = Log Admins,hd=b,/x/y=CN=z");

        SsoSettings sso = Objects.requireNonNull(
                ServerSettings.load(null, Map.of(), assignments).security().sso());

        assertThat(sso.checks().required())
                .isEqualTo(Map.of("hd", Set.of("a", "b"), "groups", Set.of("Log Admins"), "/x/y", Set.of("CN=z")));
        assertThat(sso.neededClaims()).containsExactly("sub", "groups", "hd");
    }

    @Test
    void shouldNeedNoIssuerWithATokenFile() throws SettingsException {
        var settings = read("oidc.audience=a oidc.keys=https://i/keys oidc.keys.token.file=/t");

        assertThat(Objects.requireNonNull(settings.security().oidc()).issuer()).isNull();
    }

    @Test
    void shouldNotOfferAClientWithASecretToTheCommandLine() throws SettingsException {
        var settings = read("+sso sso.client.secret.file=/s console.url=https://console.test/");

        assertThat(Objects.requireNonNull(settings.security().sso()).cliClientId())
                .isNull();
        assertThat(settings.console().url()).hasToString("https://console.test");
        assertThat(settings.console().hosts()).containsExactly("console.test");
    }
}
