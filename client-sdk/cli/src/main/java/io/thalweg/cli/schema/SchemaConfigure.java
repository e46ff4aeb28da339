package io.thalweg.cli.schema;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.schema.Compatibility;
import io.thalweg.client.api.schema.SchemaAdmin;
import io.thalweg.client.api.schema.SchemaConfig;
import io.thalweg.client.api.schema.SchemaMode;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg schema config}. */
@Command(name = "config", description = "Show or change the compatibility level and the mode.")
final class SchemaConfigure implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Parameters(paramLabel = "SUBJECT", arity = "0..1", description = "the subject (default: the global settings)")
    private @Nullable String subject;

    @Option(
            names = "--compatibility",
            paramLabel = "LEVEL",
            description =
                    "backward, forward or full, each also with the suffix _transitive; none; or default to unset it")
    private @Nullable String compatibility;

    @Option(names = "--mode", paramLabel = "MODE", description = "readwrite, readonly, import, or default to unset it")
    private @Nullable String mode;

    @Option(names = "--force", description = "allow --mode import although versions exist")
    private boolean force;

    SchemaConfigure(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Compatibility newLevel = constant("--compatibility", compatibility, Compatibility.values());
        SchemaMode newMode = constant("--mode", mode, SchemaMode.values());
        if (force && newMode != SchemaMode.IMPORT) {
            throw new IllegalArgumentException("--force requires --mode import");
        }
        if (compatibility != null && mode != null) {
            throw new IllegalArgumentException("change --compatibility and --mode in separate commands");
        }
        if (subject != null && subject.isEmpty()) {
            throw new IllegalArgumentException("the subject is empty; omit it to select the global settings");
        }
        String target = subject == null ? SchemaAdmin.GLOBAL : subject;
        try (var client = cluster.connect("schema-config")) {
            if (compatibility != null) {
                print(cluster.await(client.schemas().setCompatibility(target, newLevel)));
            } else if (mode != null) {
                print(cluster.await(client.schemas().setMode(target, newMode, force)));
            } else {
                print(cluster.await(client.schemas().config(target)));
            }
        }
        return 0;
    }

    private void print(SchemaConfig config) {
        output.print(
                terminal,
                () -> Json.object(
                        "subject", subject,
                        "compatibility", config.compatibility(),
                        "mode", config.mode(),
                        "effectiveCompatibility", config.effectiveCompatibility(),
                        "effectiveMode", config.effectiveMode()),
                () -> Table.of("SETTING", "VALUE", "INHERITED")
                        .row(
                                "compatibility",
                                config.effectiveCompatibility(),
                                Words.yesOrNo(config.compatibility() == null))
                        .row("mode", config.effectiveMode(), Words.yesOrNo(config.mode() == null))
                        .text());
    }

    private static <E extends Enum<E>> @Nullable E constant(String option, @Nullable String text, E[] constants) {
        if (text == null || text.equalsIgnoreCase("default")) {
            return null;
        }
        return Stream.of(constants)
                .filter(each -> each.name().equalsIgnoreCase(text))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        option + " must be default or one of " + Arrays.toString(constants) + ", not '" + text + "'"));
    }
}
