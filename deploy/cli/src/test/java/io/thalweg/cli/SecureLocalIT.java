package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The commands for security against a broker of {@code local up --secure}. Each test has users of its own. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SecureLocalIT {
    private final Path home;
    private final Shell shell;
    private String bootstrap = "";

    SecureLocalIT(@TempDir Path home) {
        this.home = home;
        shell = new Shell(home);
    }

    @BeforeAll
    void startAndDoWhatItPrints() {
        System.setProperty(
                "thalweg.home", Path.of("../..").toAbsolutePath().normalize().toString());
        CommandRun up =
                shell.ok("local up --secure --brokers 1 --base-port 0 --dir ~/c -o json", "export THALWEG_PROFILE=");
        bootstrap = up.json().get(0).get("client").asString();
        shell.export(
                "THALWEG_PROFILE", up.err().substring(up.err().indexOf('=') + 1).strip());
        shell.ok("topic create orders");
    }

    @AfterAll
    void deleteIt() {
        shell.ok("local down --delete --dir ~/c");
        assertThat(home.resolve("c")).doesNotExist();
    }

    @Test
    void shouldLetOnlyTheAdministratorInAtFirst() throws IOException {
        shell.ok("whoami", "admin-secret", "enforce");
        assertThat(shell.ok("cluster health -o json").json().get("warnings"))
                .as("only a busy test machine causes a warning")
                .allMatch(warning -> warning.asString().contains("short of CPU time"));
        shell.ok("access status -o json", "\"tlsMode\":\"required\"");
        shell.run("topic list --profile none -b " + bootstrap).ended(4, "TLS_FAILED", "--tls-ca");
        shell.run("topic list --profile none --tls-ca ~/c/security/ca.crt -b " + bootstrap)
                .ended(4, "UNAUTHENTICATED", "--token-file");
        assertThat(shell.mode("c/security")).isEqualTo("rwx------");
    }

    @Test
    void shouldGiveAProgramWhatItsRulesAllowUntilItsTokenIsRevoked() throws IOException {
        shell.ok("user create shop");
        String id = shell.ok("token create shop --file ~/shop -o json")
                .json()
                .get("id")
                .asString();
        assertThat(shell.mode("shop")).isEqualTo("rw-------");
        shell.ok("acl allow User:shop --consumer --topic ord --group g --prefix", "3 ACLs added");
        shell.ok("acl allow shop --producer --topic orders --dry-run", "3 ACLs would be added");
        shell.piped("no\n", "produce orders --token-file ~/shop").ended(4, "FORBIDDEN");
        shell.run("bench latency --topic orders --records 1 --token-file ~/shop")
                .ended(4, "FORBIDDEN");

        shell.ok("acl allow shop --producer --topic orders");
        String token = Files.readString(home.resolve("shop"));
        shell.piped(token + "yes\n", "produce orders --token-file -").ended(0);
        Files.writeString(home.resolve("shop"), token.replace("\n", "\r\n"), StandardCharsets.UTF_16);
        assertThat(shell.ok("--token-file ~/shop consume orders --group g1 --until-end")
                        .lines())
                .containsExactly("yes");

        shell.ok("token revoke " + id);
        shell.run("token revoke " + id).ended(3, "TOKEN_NOT_FOUND");
    }

    @Test
    void shouldRevokeATokenThatCannotBeSaved() {
        shell.ok("user create lost");

        shell.run("token create lost --file ~/c/cluster.properties/token").ended(1, "cannot write");

        assertThat(shell.ok("token list lost -o json").json()).isEmpty();
    }

    @Test
    void shouldRemoveOnlyTheRulesThatAreNamed() {
        shell.ok("acl allow rita --topic * --operation Read,AlterConfigs");
        shell.ok("acl deny rita --topic pay --operation read");

        shell.run("acl remove rita --topic pay --operation read").ended(3, "RULE_NOT_FOUND");
        shell.ok("acl remove rita --all --dry-run", "3 ACLs would be removed");
        shell.run("acl test rita read topic:pay").ended(4, "deny");
        shell.ok("acl remove rita --topic pay --operation read --deny", "1 ACL removed");
        shell.ok("acl test rita read topic:pay", "topic:*");
    }

    @Test
    void shouldKeepARoleApartFromAUserOfTheSameName() {
        shell.ok("acl allow sso:pay --topic own --operation read");
        shell.ok("acl allow --role sso:other --topic other --operation read");
        shell.ok("acl allow --role sso:pay --topic pay- --prefix --producer", "role sso:pay", "3 ACLs added");
        shell.ok("acl allow --role sso:pay --topic pay- --prefix --producer --dry-run", "already exist");

        shell.ok("acl list -o json", "\"user\":null", "\"role\":\"sso:pay\"", "\"user\":\"sso:pay\"");
        assertThat(shell.ok("acl list --role sso:pay", "topic:pay-").out()).doesNotContain("topic:own", "sso:other");
        assertThat(shell.ok("acl list sso:pay", "topic:own").out()).doesNotContain("topic:pay-");
        shell.ok("acl test --role sso:other write --role sso:pay topic:pay-in", "role sso:pay");
        shell.run("acl test sso:pay write topic:pay-in").ended(4, "no ACL allows it");
        shell.ok("acl deny sso:eve --topic pay-in --operation write");
        shell.run("acl test sso:eve write topic:pay-in --role sso:pay").ended(4, "deny");

        shell.ok("acl remove --role sso:pay --topic pay- --prefix --operation create", "1 ACL removed");
        shell.ok("acl remove --role sso:pay --all", "2 ACLs removed");
        shell.run("acl remove --role sso:pay --all").ended(3, "RULE_NOT_FOUND");
        shell.ok("acl list", "topic:own", "role sso:other");
    }

    @Test
    void shouldRequireOneUserOrOneAllowedRole() {
        shell.run("acl remove --all").ended(2, "either USER or --role");
        shell.run("acl remove ann --role team --all").ended(2, "either USER or --role");
        shell.run("acl remove --role= --all").ended(2, "must not be empty");
        shell.run("acl allow --role * --topic t --producer").ended(2, "'*' is not a role");
        shell.run("acl deny --role team --topic t --producer").ended(2, "a role cannot have deny ACLs");
        shell.run("acl remove --role team --deny --topic t --producer").ended(2, "a role cannot have deny ACLs");
        shell.run("acl test read topic:t").ended(2, "specify USER");
        shell.run("acl test --role team reed topic:t").ended(2, "invalid OPERATION");
    }

    @Test
    void shouldKeepOneTokenForAPersonWhoLogsIn() throws Exception {
        shell.answering("user create ann --ask-password", "long enough", "long enuogh")
                .ended(4, "do not match");
        shell.answering("user create ann --ask-password", "long enough", "long enough")
                .ended(0);
        shell.run("login --user ann").ended(4, "has another credential");
        shell.run("login --user ann --save-as ann").ended(2, "--password-file");

        try (var provider = new ProfiledProvider(ProviderProfile.DEX, 0)) {
            var replaced = provider.saveLogin(home.resolve(".thalweg/profiles/ann.login-token"));
            shell.answering("login --user ann --save-as ann", "long enough").ended(0);
            assertThat(provider.hasValidGrants()).isFalse();
            assertThat(replaced.exists()).isFalse();
        }
        shell.piped("long enough\r\n", "login --profile ann --user ann --password-file -")
                .ended(0);

        shell.ok("whoami --profile ann -o json", "\"user\":\"ann\",\"credential\":\"api-token\"");
        assertThat(shell.mode(".thalweg/profiles/ann.login-token")).isEqualTo("rw-------");
        assertThat(shell.ok("token list ann -o json").json()).hasSize(1);
        assertThat(shell.run("token create ann --profile ann")
                        .ended(4, "--user NAME")
                        .err())
                .doesNotContain("acl");
        shell.ok("logout --profile ann");
        assertThat(shell.ok("token list ann -o json").json()).isEmpty();
    }

    @Test
    void shouldEndALoginWithItsPasswordButKeepOtherTokens() {
        shell.piped("the old password\n", "user create lou --new-password-file -")
                .ended(0);
        shell.piped("the old password\n", "login --user lou --password-file - --save-as lou")
                .ended(0);
        shell.ok("token create lou --file ~/lou.token");
        shell.ok("whoami --profile lou", "lou");

        shell.piped("the new password\n", "user password lou --new-password-file -")
                .ended(0);

        shell.run("whoami --profile lou").ended(4, "UNAUTHENTICATED");
        shell.ok("whoami --token-file ~/lou.token", "lou");
        shell.ok("token list lou", "login, ended by a password change");
    }

    @Test
    void shouldSayThatTheClusterHasNoSingleSignOn() {
        shell.run("login --sso --save-as sso").ended(4, "has no single sign-on", "sso.issuer");
        shell.run("login --sso --save-as sso --profile none -b " + bootstrap).ended(4, "TLS_FAILED");
        shell.run("login --device --user ann").ended(2, "--user cannot be used");
        shell.run("login --user ann --sso-ca ~/ca").ended(2, "requires --sso");
    }

    @Test
    void shouldNotSaveATokenInTheProfileOfAnotherCluster() {
        shell.ok("profile create far -b far.invalid:1");

        shell.run("login --user ann --save-as far").ended(4, "does not list");
    }

    @Test
    void shouldDisableTheUserOfACertificateWithoutAnEntry() {
        shell.ok("cert create client carl --dir ~/c/security");
        String whoami = "whoami --tls-certificate ~/c/security/carl.crt --tls-key ~/c/security/carl.key";
        shell.ok(whoami, "carl");

        shell.ok("user disable carl", "was not registered");

        shell.run(whoami).ended(4, "UNAUTHENTICATED");
        shell.run("user enable karl").ended(3, "USER_NOT_FOUND");
    }

    @Test
    void shouldChangeOnlyTheLimitsThatAreNamed() {
        shell.ok("quota set quinn --produce 1.5MiB --connections 3");
        shell.ok("quota set quinn --consume 2MB/s --connections none");

        shell.ok("quota list -o json", "1572864,\"consumeBytesPerSecond\":2000000,\"connections\":null");
        shell.ok("quota delete quinn");
        shell.run("quota delete quinn").ended(3);
    }

    @Test
    void shouldShowWhoKeepsAndLosesAccessBeforeEnforcing() {
        shell.ok("user create boss --super");
        shell.ok("user create olga");
        shell.ok("token create olga --description nightly --file ~/olga");
        shell.run("access observe").ended(4, "NOT_CONFIRMED");
        shell.ok("access observe --yes");
        try {
            shell.ok("topic describe orders --token-file ~/olga");

            shell.run("access enforce").ended(4, "boss", "nightly", "topic:orders", "NOT_CONFIRMED");
            shell.answering("access enforce", "no").ended(4);
            shell.ok("access enforce --dry-run --yes");
        } finally {
            shell.answering("access enforce", "yes").ended(0, "enforce now");
        }
        shell.run("topic describe orders --token-file ~/olga").ended(4, "acl test olga describe topic:orders");
    }
}
