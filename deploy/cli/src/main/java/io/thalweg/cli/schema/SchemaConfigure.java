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
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg schema config}. */
@Command(name = "config", description = "Show or change the compatibility level, the mode and normalization.")
final class SchemaConfigure implements Callable<Integer> {
    private enum Switch {
        TRUE,
        FALSE
    }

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

    @Option(
            names = "--normalize",
            paramLabel = "BOOLEAN",
            description = "whether schemas are normalized: true, false, or default to unset it")
    private @Nullable String normalize;

    @Option(names = "--force", description = "allow --mode import although versions exist")
    private boolean force;

    SchemaConfigure(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        Compatibility newLevel = constant("--compatibility", compatibility, Compatibility.values());
        SchemaMode newMode = constant("--mode", mode, SchemaMode.values());
        Switch newNormalize = constant("--normalize", normalize, Switch.values());
        if (force && newMode != SchemaMode.IMPORT) {
            throw new IllegalArgumentException("--force requires --mode import");
        }
        if (Stream.of(compatibility, mode, normalize).filter(Objects::nonNull).count() > 1) {
            throw new IllegalArgumentException("change --compatibility, --mode and --normalize in separate commands");
        }
        if (subject != null && subject.isEmpty()) {
            throw new IllegalArgumentException("the subject is empty; omit it to select the global settings");
        }
        String target = subject == null ? SchemaAdmin.GLOBAL : subject;
        try (var client = cluster.connect("schema-config")) {
            SchemaAdmin registry = client.schemas();
            SchemaConfig config;
            if (compatibility != null) {
                config = cluster.await(registry.setCompatibility(target, newLevel));
            } else if (mode != null) {
                config = cluster.await(registry.setMode(target, newMode, force));
            } else if (normalize != null) {
                config = cluster.await(
                        registry.setNormalize(target, newNormalize == null ? null : newNormalize == Switch.TRUE));
            } else {
                config = cluster.await(registry.config(target));
            }
            Boolean own = cluster.await(registry.normalize(target)).orElse(null);
            print(
                    config,
                    own,
                    own != null
                            ? own
                            : cluster.await(registry.normalize(SchemaAdmin.GLOBAL))
                                    .orElse(false));
        }
        return 0;
    }

    private void print(SchemaConfig config, @Nullable Boolean ownNormalize, boolean normalizes) {
        output.print(
                terminal,
                () -> Json.object(
                        "subject",
                        subject,
                        "compatibility",
                        config.compatibility(),
                        "mode",
                        config.mode(),
                        "effectiveCompatibility",
                        config.effectiveCompatibility(),
                        "effectiveMode",
                        config.effectiveMode(),
                        "normalize",
                        ownNormalize,
                        "effectiveNormalize",
                        normalizes),
                () -> Table.of("SETTING", "VALUE", "INHERITED")
                        .row(
                                "compatibility",
                                config.effectiveCompatibility(),
                                Words.yesOrNo(config.compatibility() == null))
                        .row("mode", config.effectiveMode(), Words.yesOrNo(config.mode() == null))
                        .row("normalize", String.valueOf(normalizes), Words.yesOrNo(ownNormalize == null))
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
