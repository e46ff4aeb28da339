package io.thalweg.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.thalweg.client.api.access.AccessAdmin;
import io.thalweg.client.api.access.NewToken;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.compatibility.rig.Cluster;
import io.thalweg.compatibility.rig.Go;
import io.thalweg.compatibility.rig.Program;
import io.thalweg.compatibility.rig.Scratch;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.system.doors.rig.SecurityFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Runs the programs of the page "Python and Go" against a cluster with TLS and ACLs. */
@ReleaseOnly("runs outside clients for Python and Go")
final class PythonAndGoPageIT {
    private static final Path PAGE = Path.of("../../../docs/kafka.md");
    private static final String PYTHON = System.getProperty("programs.python", "/usr/bin/python3");
    private static final String TOPIC = "orders";
    private static final String USER = "checkout";

    private static SecurityFiles files;
    private static Cluster cluster;
    private static String token;

    @BeforeAll
    static void start() throws IOException {
        files = new SecurityFiles(Files.createDirectories(Scratch.path("page-security")));
        cluster = Cluster.secured("page", files);
        cluster.createTopic(TOPIC, 12);
        AccessAdmin access = cluster.client().access();
        access.createUser(NewUser.named(USER)).join();
        access.addRules(List.of(
                        AccessRule.allow(USER, Operation.WRITE, Resource.topic(TOPIC)),
                        AccessRule.allow(USER, Operation.READ, Resource.topic(TOPIC)),
                        AccessRule.allow(USER, Operation.READ, Resource.group(USER))))
                .join();
        token = access.createToken(NewToken.of(USER)).join().token();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    /** Thalweg's clients map the key to partition 7 of 12. */
    @Test
    void shouldRunThePythonProgram() throws IOException {
        assumeTrue(Program.of(PYTHON, "-c", "import confluent_kafka").works(), "needs python3-confluent-kafka");
        Path script = Scratch.write("orders.py", code("python"));

        String output = withToken(token).with(PYTHON, script).run();

        assertThat(output.lines()).containsExactly("stored", "an oar");
        assertThat(stored()).containsOnlyOnce("7 customer-7 an oar");
        assertThat(cluster.admin().describeGroup(USER).join().committed()).isNotEmpty();
    }

    @Test
    void shouldRunTheGoProgram() throws IOException {
        Path program = Go.build(Scratch.write("orders.go", code("go").replace("github.com/IBM/sarama", Go.SARAMA)));
        int before = stored().size();

        String output = withToken(token).with(program).run();
        String rejection = withToken("not-the-token").with(program).fail();

        assertThat(output.lines()).containsExactly("an oar");
        assertThat(rejection).contains("SASL Authentication failed");
        assertThat(stored()).hasSize(before + 1).allMatch(record -> record.endsWith(" an oar"));
    }

    private static List<String> stored() {
        return cluster.read(TOPIC).stream()
                .map(record -> record.partition() + " " + record.key() + " " + record.value())
                .toList();
    }

    /** Returns a command prefix that provides the files and the variable that the page requires. */
    private static Program withToken(String credential) throws IOException {
        Path directory = Files.createTempDirectory(Scratch.path(""), "application");
        Files.copy(files.caFile(), directory.resolve("ca.crt"));
        Files.writeString(directory.resolve("checkout.token"), credential + "\n");
        return Program.of("env", "--chdir=" + directory, "KAFKA_BOOTSTRAP=" + cluster.bootstrap());
    }

    private static String code(String language) throws IOException {
        Matcher block =
                Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL).matcher(Files.readString(PAGE));
        assertThat(block.find()).as("a block of %s in %s", language, PAGE).isTrue();
        return block.group(1);
    }
}
