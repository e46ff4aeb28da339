package io.thalweg.broker.app.kafka.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.app.TestCluster;
import io.thalweg.broker.app.registry.RawHttp;
import io.thalweg.broker.net.certificate.CertificateRequest;
import io.thalweg.broker.net.certificate.TestCertificates;
import io.thalweg.broker.net.certificate.TlsProbe;
import io.thalweg.broker.security.authentication.TestUsers;
import io.thalweg.broker.security.authentication.jwt.TestIssuer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS, logins, ACLs and the audit log on the registry port. */
final class RegistrySecurityIT {
    private static final String SCHEMA = RawHttp.schema("'string'");

    private static SecuredKafka broker;
    private static int port;

    private final RawHttp anonymous = new RawHttp(() -> new TlsProbe(null).connect(port));

    @BeforeAll
    static void start(@TempDir Path directory) throws IOException {
        broker = new SecuredKafka(directory);
        port = broker.cluster.brokers().node(1).ports().registry();
    }

    @AfterAll
    static void stop() {
        broker.close();
    }

    private RawHttp basic(String user, String secret) {
        byte[] pair = (user + ":" + secret).getBytes(StandardCharsets.UTF_8);
        return anonymous.with("Authorization", "Basic " + Base64.getEncoder().encodeToString(pair));
    }

    private static void setPassword(String user, String password) throws Exception {
        var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4_096);
        broker.admin
                .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, info, password)))
                .all()
                .get();
    }

    @Test
    void shouldApplyTheAclsOfTheTopicToEveryKindOfCredential() throws Exception {
        String token = broker.user("ann");
        setPassword("ann", "pass:word");
        var certificate = TestCertificates.OURS.issue(CertificateRequest.client("ann"));
        var acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "orders", PatternType.LITERAL),
                new AccessControlEntry("User:ann", "*", AclOperation.WRITE, AclPermissionType.ALLOW));
        broker.admin.createAcls(List.of(acl)).all().get();
        RawHttp admin = basic("admin", TestUsers.ADMIN_SECRET).with("Host", "any.example");
        admin.send("POST /subjects/hidden-value/versions", RawHttp.schema("'int'"))
                .is("{'id':1}");

        try (var trail = new AuditTrail()) {
            for (RawHttp ann : List.of(
                    basic("ann", "pass:word"),
                    basic("ann", token),
                    anonymous.with("Authorization", "bearer " + token),
                    new RawHttp(() -> new TlsProbe(certificate).connect(port)))) {
                ann.send("POST /subjects/orders-value/versions", SCHEMA).is("{'id':2}");
                ann.send("GET /subjects").is("['orders-value']");
                ann.send("GET /schemas/ids/2").ok();
                ann.send("GET /schemas/ids/1").fails(40301, "");
                ann.send("POST /subjects/hidden-value/versions", SCHEMA).fails(40301, "ann");
                ann.send("DELETE /subjects/orders-value").fails(40301, "ann");
                ann.send("PUT /config", "{'compatibility':'NONE'}").fails(40301, "ann");
            }
            TestCluster.soon(() -> assertThat(trail.lines())
                    .anyMatch(line -> line.matches("ann done RegisterSchema .*orders-value.*")));
        }
        assertOnlyReferencedVersionsAreReadable(admin, basic("ann", token));
    }

    private static void assertOnlyReferencedVersionsAreReadable(RawHttp admin, RawHttp ann) {
        String shared = "POST /subjects/common%2Fcolor";
        String color = RawHttp.schema("{'type':'enum','name':'Color','symbols':['A']}");
        String unreferenced = color.replace("A", "A\\',\\'B");
        admin.send(shared + "/versions", color).is("{'id':3}");
        String guid = admin.with("Confluent-Accept-Unknown-Properties", "true")
                .send(shared + "/versions", unreferenced)
                .ok()
                .get("guid")
                .stringValue();
        ann.send(shared, color).fails(40301, "prefix 'common'");
        admin.send(
                        "POST /subjects/orders-key/versions",
                        RawHttp.schema(
                                "['Color']", "'references':[{'name':'Color','subject':'common/color','version':1}]"))
                .ok();

        for (String request : List.of(shared, shared + "/versions")) {
            assertThat(ann.send(request, color).ok().get("id").intValue()).isEqualTo(3);
            ann.send(request, unreferenced).fails(40301, "ann");
            ann.send(request, unreferenced.replace("B", "B\\',\\'C")).fails(40301, "ann");
        }
        ann.send("GET /schemas/guids/" + guid).fails(40301, "ann");
    }

    @Test
    void shouldLogInWithAValidJwtAsItsUser() {
        long now = Instant.now().getEpochSecond();
        RawHttp valid = anonymous.with("Authorization", "Bearer " + TestIssuer.FIRST.token(now + 3_600));

        valid.send("GET /subjects").is("[]");
        valid.send("POST /subjects/hidden-value/versions", SCHEMA).fails(40301, TestIssuer.USER);
        for (String token : List.of(TestIssuer.FIRST.token(now - 3_600), TestIssuer.SECOND.token(now + 3_600))) {
            anonymous
                    .with("Authorization", "Bearer " + token)
                    .send("GET /subjects")
                    .fails(401, "");
        }
    }

    @Test
    void shouldForgetAChangedPassword() throws Exception {
        setPassword("bob", "first");
        basic("bob", "first").send("GET /subjects").is("[]");

        setPassword("bob", "second");

        basic("bob", "first").send("GET /subjects").fails(401, "not valid");
    }

    @Test
    void shouldRequireTlsAndACredential() {
        new RawHttp(() -> new Socket(InetAddress.getLoopbackAddress(), port))
                .send("GET /subjects")
                .fails(400, "https");
        anonymous.send("GET /schemas/types").fails(401, "credential");
        assertThat(anonymous.send("GET /subjects").head()).contains("WWW-Authenticate: Basic");
        for (String header : List.of("Basic !", "Basic YW5u", "Bearer", "Digest a")) {
            anonymous.with("Authorization", header).send("GET /subjects").fails(401, "Authorization");
        }
    }
}
