package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.NewToken;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Running;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.compatibility.rig.Tool;
import io.thalweg.system.doors.rig.SecurityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Kafka's tools and kcat against a cluster with TLS and rules. */
final class SecuredIT {
    private static final String PASSWORD = "correct-horse-battery";

    private static SecurityFiles files;
    private static Cluster cluster;
    private static Path admin;

    @BeforeAll
    static void start() throws IOException {
        files = new SecurityFiles(Files.createDirectories(Scratch.path("security")));
        cluster = Cluster.secured(files);
        admin = login("PLAIN", "admin", files.adminSecret());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldLetAUserInWithKafkasTools() {
        cluster.createTopic("payments", 1);
        as(admin, Tool.CONFIGS, "--alter --entity-type users --entity-name checkout")
                .with("--add-config", "SCRAM-SHA-512=[password=" + PASSWORD + "]")
                .run();
        Path checkout = login("SCRAM-SHA-512", "checkout", PASSWORD);
        String reading = "--topic payments --group checkout --from-beginning --max-messages 1";
        String rule = " --allow-principal User:checkout --topic payments";

        as(admin, Tool.ACLS, "--add --producer" + rule).run();
        as(checkout, Tool.CONSOLE_PRODUCER, "--topic payments")
                .reading(List.of("paid"))
                .run();
        try (Running refused = as(checkout, Tool.CONSOLE_CONSUMER, reading).start()) {
            refused.awaitEnd();
            assertThat(refused.err()).contains("GroupAuthorizationException");
        }

        as(admin, Tool.ACLS, "--add --consumer --group checkout" + rule).run();
        assertThat(as(checkout, Tool.CONSOLE_CONSUMER, reading).run().lines()).containsExactly("paid");

        as(admin, Tool.ACLS, "--remove --force --operation Write" + rule).run();
        assertThat(as(admin, Tool.ACLS, "--list --topic payments").run())
                .contains("principal=User:checkout, host=*, operation=READ, permissionType=ALLOW")
                .doesNotContain("WRITE");
    }

    @Test
    void shouldTakeEachKindOfLogInOfKcat() throws IOException {
        assumeTrue(Program.of("kcat", "-V").works(), "needs kcat");
        cluster.createTopic("doors", 1);
        AccessAdmin access = cluster.client().access();
        access.createUser(NewUser.named("kcat").password(PASSWORD)).join();
        access.addRules(List.of(AccessRule.allow("kcat", Operation.ALL, Resource.topic("doors"))))
                .join();
        String token = access.createToken(NewToken.of("kcat")).join().token();
        Path certificate = Scratch.path("kcat.crt");
        Path key = Scratch.path("kcat.key");
        files.authority().issue(CertificateRequest.client("kcat")).write(certificate, key);

        kcat("SCRAM-SHA-256", PASSWORD).reading(List.of("scram")).run();
        kcat("PLAIN", PASSWORD).reading(List.of("plain")).run();
        kcat("PLAIN", token).reading(List.of("token")).run();
        kcat("ssl")
                .with("-X", "ssl.certificate.location=" + certificate, "-X", "ssl.key.location=" + key)
                .reading(List.of("certificate"))
                .run();
        String wrong = kcat("PLAIN", "not-the-password").reading(List.of("no")).fail();

        assertThat(wrong).contains("SASL authentication error");
        assertThat(cluster.values("doors")).containsExactly("scram", "plain", "token", "certificate");
    }

    private static Program as(Path login, Tool tool, String arguments) {
        return tool.on(cluster, arguments).with("--command-config", login);
    }

    private static Path login(String mechanism, String user, String password) {
        String module = mechanism.equals("PLAIN") ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return Scratch.write(user + ".properties", """
                security.protocol=SASL_SSL
                ssl.truststore.type=PEM
                ssl.truststore.location=%s
                sasl.mechanism=%s
                sasl.jaas.config=org.apache.kafka.common.security.%s required username="%s" password="%s";
                """.formatted(files.caFile(), mechanism, module, user, password));
    }

    private static Program kcat(String mechanism, String password) {
        return kcat("sasl_ssl")
                .line("-X sasl.mechanism=" + mechanism + " -X sasl.username=kcat -X sasl.password=" + password);
    }

    private static Program kcat(String protocol) {
        return Program.of("kcat", "-b", cluster.bootstrap(), "-X", "ssl.ca.location=" + files.caFile())
                .line("-P -t doors -X security.protocol=" + protocol);
    }
}
