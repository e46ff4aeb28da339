package io.thalweg.cli.apply.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.client.api.access.Quota;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.admin.NewTopic;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class DeclarationReaderTest {
    private static final String SAMPLE = """
            topics:
              - name: 007
                partitions: 12
                config:
                  cleanup.policy: [compact, delete]

            users:
              - {name: zoë, super: true, passwordEnv: PASSWORD}
            acls:
              - {user: 'User:zoë', topicPrefix: pay, allow: read, deny: [AlterConfigs]}
            quotas:
              - {user: '*', produce: 5MiB}
            ...
            """;

    private final Path directory;

    DeclarationReaderTest(@TempDir Path directory) {
        this.directory = directory;
    }

    private Declaration read(byte[] bytes) throws IOException {
        var problems = new Problems("f");
        Declaration file = DeclarationReader.read(
                new ByteArrayInputStream(bytes), directory, Map.of("PASSWORD", "hunter2\n"), problems);
        problems.check();
        return file;
    }

    private Declaration read(String text) throws IOException {
        return read(text.getBytes(UTF_8));
    }

    private AbstractThrowableAssert<?, ? extends Throwable> assertInvalid(String text) {
        return assertThatThrownBy(() -> read(text)).isInstanceOf(CommandFailure.class);
    }

    @Test
    void shouldResolveTheAliasOfASetting() throws IOException {
        String start = "topics: [{name: t, config: {confluent.key.schema.validation: true";

        assertThat(read(start + "}}]").topics().get(0).spec().config()).containsOnlyKeys("key.schema.validation");
        assertInvalid(start + ", key.schema.validation: none}}]").hasMessageContaining("both set");
    }

    @Test
    void shouldReadEverySection() throws IOException {
        Declaration file = read(SAMPLE);

        assertThat(file.topics().get(0).spec())
                .isEqualTo(NewTopic.named("007").partitions(12).config("cleanup.policy", "compact,delete"));
        assertThat(file.users()).containsExactly(new Declaration.User(8, "zoë", true, null, "hunter2"));
        assertThat(file.acls())
                .extracting(Declaration.Acl::rule)
                .containsExactly(
                        AccessRule.allow("zoë", Operation.READ, Resource.topicPrefix("pay")),
                        AccessRule.deny("zoë", Operation.ALTER_CONFIGS, Resource.topicPrefix("pay")));
        assertThat(file.quotas().get(0).quota()).isEqualTo(Quota.of("*").produceBytesPerSecond(5 << 20));
        assertThat(file.terminated()).isTrue();
        assertThat(file.toString()).doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldReadAFileAsEditorsSaveIt(String charset) throws IOException {
        for (String text : List.of(
                SAMPLE,
                "\ufeff" + SAMPLE.replace("\n", "\r\n"),
                SAMPLE.replace("\n", "\r"),
                SAMPLE.replace("\n", " \t\n").replace(": ", ":\t"),
                SAMPLE.replace("true", "True").strip(),
                SAMPLE.replace("true", "YES") + "\t# the end\n")) {
            String mark = charset.equals("UTF-8") ? "" : "\ufeff";
            assertThat(read((mark + text).getBytes(Charset.forName(charset))))
                    .as(text)
                    .isEqualTo(read(SAMPLE));
        }
    }

    @Test
    void shouldNameTheCauseOfTextThatCannotBeRead() {
        assertInvalid("topics:\n\t- name: a\n\t- name: b")
                .hasMessageContainingAll("f:2: the indentation contains a tab", "f:3: the indentation contains a tab");
        assertInvalid("topics:\n\u00a0\u00a0- name: a").hasMessageContaining("f:2: the line contains a no-break");
        assertInvalid("users:\n- name: 'zoe\u0308'").hasMessageContaining("f:2: the line contains an accent");
        assertInvalid("```yaml\nusers: []\n```").hasMessageContaining("f:1: the line is a Markdown code fence");
        assertInvalid("users:\n- name: \u201cann\u201d").hasMessageContaining("f:2: 'name' has typographic quotes");
        assertInvalid("quotas:\n- user: *\n").hasMessageContainingAll("f:2:", "in quotes");
        assertInvalid("users:\n- name: ${NAME}").hasMessageContaining("f:2: 'name' refers to a variable");
        assertInvalid("users:\n- name: !env NAME").hasMessageContaining("f:2: 'name' has a YAML tag");
        assertInvalid("users: []\n\0").hasMessageContainingAll("f:2:", "U+0000");
        assertInvalid("users: []\n---\nacls: []").hasMessageContaining("f:3: a second YAML document");
        assertInvalid("users:\n- {name: a\n- {name: b}").hasMessageContainingAll("f:3: invalid YAML", "from line 2");
        assertInvalid("# nothing\n...\n").hasMessageContaining("the file is empty");
        assertInvalid("").hasMessageContaining("the file is empty");
        assertInvalid("[".repeat(20_000)).hasMessageContaining("invalid YAML");
        assertThatThrownBy(() -> read(SAMPLE.getBytes(ISO_8859_1)))
                .hasMessageContaining("f:8: the text is not valid UTF-8");
        assertThatThrownBy(() -> read(SAMPLE.getBytes(Charset.forName("UTF-16LE"))))
                .hasMessageContainingAll("f:1:", "UTF-16 without a byte-order mark");
    }

    @Test
    void shouldReportAllErrorsWithTheirLines() {
        assertInvalid("""
                topics:
                  - {name: a, partitons: 3}
                  - {name: a}
                  - {name: b, name: c}
                  - {name: __coordinator}
                  - {name: d, replicas: 0}
                  - name: e
                    config: {retention.mss: 1d}
                users:
                  - {name: admin}
                  - {name: ann, super: maybe}
                  - ben
                acls:
                  - {user: ann, group: g, allow: [write]}
                  - {user: ann, topic: 'a,b', deny: [read]}
                  - {user: ann, topic: a}
                  - {user: ann, topic: a, group: g, allow: [read]}
                  - {user: ann, topicPrefix: '*', allow: [read]}
                  - {user: ann, cluster: true, allow: [alter, alter]}
                quotas:
                  - {user: ann, produce: 0}
                qoutas: []
                """)
                .hasMessageContainingAll(
                        "17 errors",
                        "f:2: unknown key 'partitons'; did you mean 'partitions'?",
                        "f:3: duplicate topic 'a'; the first is on line 2",
                        "f:4: duplicate key 'name'",
                        "f:5: topic name '__coordinator' is reserved",
                        "f:6: replicas: expected a number from 1 to 15",
                        "f:8: unknown topic setting 'retention.mss'; did you mean 'retention.ms'?",
                        "f:10: 'admin' is reserved",
                        "f:11: super: expected true or false",
                        "f:12: expected `key: value` pairs",
                        "f:14: a group has no operation 'write'",
                        "f:15: topic: 'a,b' can match no topic",
                        "f:16: the entry needs 'allow' or 'deny'",
                        "f:17: an entry has one resource",
                        "f:18: topicPrefix: '*' is not a prefix",
                        "f:19: duplicate ACL `ann allow alter cluster`",
                        "f:21: produce: a limit must be greater than 0",
                        "f:22: unknown key 'qoutas'; did you mean 'quotas'?");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "password: hunter2",
                "password:hunter2",
                "Password = hunter2",
                "password: *hunter2",
                "password: !hunter2!x y",
                "password: 'hunter2",
                "passwordEnv: hunter2",
                "passwordFile: hunter2"
            })
    void shouldNotRepeatAPasswordThatIsInTheFile(String pair) {
        assertInvalid("users:\n- {name: ann, " + pair + "}")
                .hasMessageContaining("f:2:")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void shouldReadAPasswordFileBesideTheFile() throws IOException {
        Files.writeString(directory.resolve("ann"), "\ufeffhunter2\r\n");

        assertThat(read("users: [{name: ann, passwordFile: ann}]").users())
                .extracting(Declaration.User::password)
                .containsExactly("hunter2");
    }

    @Test
    void shouldRejectInvalidAclsOfRoles() {
        assertInvalid("""
                acls:
                  - {role: team, topic: t, allow: read, deny: write}
                  - {role: team, user: ann, topic: t, allow: read}
                  - {role: '*', topic: t, allow: read}
                  - {topic: t, allow: read}
                  - {role: team, topic: t, allow: read}
                """)
                .hasMessageContainingAll(
                        "f:2: a role cannot have deny ACLs",
                        "f:3: an entry has either a user or a role",
                        "f:4: role: '*' is not a role",
                        "f:5: the entry needs the key 'user' or 'role'",
                        "f:6: duplicate role ACL");
    }

    @Test
    void shouldResolveAliasesAndMergeKeys() throws IOException {
        Declaration file = read("""
                topics:
                  - &first {name: a, partitions: 3, config: &config {retention.ms: 1d}}
                  - {name: b, config: *config}
                  - {<<: *first, name: c}
                """);

        assertThat(file.topics())
                .extracting(Declaration.Topic::spec)
                .contains(
                        NewTopic.named("b").config("retention.ms", "1d"),
                        NewTopic.named("c").partitions(3).config("retention.ms", "1d"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "*",
                "null",
                "True",
                "no",
                "1e3",
                "a: #b",
                "${X}",
                "\u201cx",
                "a\u00adb",
                "😀",
                "e\u0308",
                "a\u00a0b"
            })
    void shouldReadBackWhatItWrites(String user) throws IOException {
        Quota quota = Quota.of(user).produceBytesPerSecond(1 << 20).fetchBytesPerSecond(Long.MAX_VALUE);
        var written = new Declaration(
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                List.of(new Declaration.UserQuota(0, quota)),
                Set.of(Declaration.TOPICS, Declaration.QUOTAS),
                true,
                List.of(),
                List.of());

        Declaration file = read(DeclarationWriter.yaml(written));

        assertThat(file.quotas()).extracting(Declaration.UserQuota::quota).containsExactly(quota);
        assertThat(file.sections()).isEqualTo(written.sections());
        assertThat(file.terminated()).isTrue();
    }
}
