package io.thalweg.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.cli.terminal.Terminal;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * What one command printed and how it ended.
 *
 * @param exitCode its exit code
 * @param out standard output
 * @param err standard error
 */
record CommandRun(int exitCode, String out, String err) {
    private static final JsonMapper JSON = JsonMapper.shared();

    /** Runs a command in this process, with nothing on its standard input. */
    static CommandRun of(String... args) {
        return withInput("", args);
    }

    /** Runs a command as a person who types this answer. */
    static CommandRun onTerminal(String answer, String... args) {
        return run(new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)), true, args);
    }

    static CommandRun withInput(String input, String... args) {
        return run(new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8)), false, args);
    }

    private static CommandRun run(InputStream input, boolean interactive, String... args) {
        var out = new ByteArrayOutputStream();
        var err = new ByteArrayOutputStream();
        var terminal = Terminal.of(input, out, new PrintStream(err, true, StandardCharsets.UTF_8), false, interactive)
                .withInput(interactive);
        int exitCode = Main.run(terminal, Map.of(), args);
        return new CommandRun(exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
    }

    /** Itself, if it ended so and said all of that, on either stream. */
    CommandRun ended(int code, String... said) {
        assertThat(exitCode).as("%s%s", out, err).isEqualTo(code);
        for (String each : said) {
            assertThat(out + err).contains(each);
        }
        return this;
    }

    /** Standard output as one JSON document. */
    JsonNode json() {
        return JSON.readTree(out);
    }

    /** Standard output as lines. */
    List<String> lines() {
        return out.lines().toList();
    }
}
