package io.thalweg.broker.app;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The arguments of {@code thalweg server}.
 *
 * @param config the properties file, null for none
 * @param assignments {@code key=value} pairs in order
 * @param idFromHostname take the broker id from the number at the end of the host name, plus one
 * @param dev use the defaults of {@link DevMode}
 * @param check say what would go wrong, and start nothing
 * @param help print the usage and do nothing else
 */
record CommandLine(
        @Nullable Path config,
        List<String> assignments,
        boolean idFromHostname,
        boolean dev,
        boolean check,
        boolean help) {

    static final String USAGE = """
            Usage: thalweg server [--config FILE] [--set KEY=VALUE]... [--broker-id-from-hostname] [--dev] [--check]
                                  [--upgrade]

              --config FILE               properties file, see docs/operations/configuration.md
              --set KEY=VALUE             overrides one key of the file and the environment; may be repeated
              --broker-id-from-hostname   broker.id is the number at the end of the host name, plus one
              --dev                       run one unsecured broker with a Kafka port and the console; needs no settings
              --check                     say what would go wrong with these settings on this host; start nothing
              --upgrade                   all brokers of earlier releases are stopped: upgrade data below format 6
              --help                      print this
            After the loss of a majority of the voters, see thalweg server recover --help.
            """;

    private static final Pattern ORDINAL = Pattern.compile(".*-(\\d{1,9})");

    private static final Pattern JOINED = Pattern.compile("(--config|--set)=(.*)", Pattern.DOTALL);

    static CommandLine parse(List<String> given) throws SettingsException {
        List<String> arguments = given.stream().flatMap(CommandLine::split).toList();
        @Nullable Path config = null;
        List<String> assignments = new ArrayList<>();
        boolean idFromHostname = false;
        boolean dev = false;
        boolean check = false;
        boolean help = false;
        for (int index = 0; index < arguments.size(); index++) {
            String argument = arguments.get(index);
            switch (argument) {
                case "--config" -> config = Path.of(valueOf(argument, arguments, ++index));
                case "--set" -> assignments.add(valueOf(argument, arguments, ++index));
                case "--broker-id-from-hostname" -> idFromHostname = true;
                case "--upgrade" -> assignments.add("upgrade=true");
                case "--dev" -> dev = true;
                case "--check" -> check = true;
                case "--help", "-h" -> help = true;
                default ->
                    throw new SettingsException(
                            "Unknown argument " + argument,
                            "The server has no such option.",
                            "See thalweg server --help.");
            }
        }
        return new CommandLine(config, assignments, idFromHostname, dev, check, help);
    }

    /** {@code --config=FILE} is two words, as in every other command. */
    private static Stream<String> split(String argument) {
        Matcher joined = JOINED.matcher(argument);
        return joined.matches() ? Stream.of(joined.group(1), joined.group(2)) : Stream.of(argument);
    }

    private static String valueOf(String flag, List<String> arguments, int index) throws SettingsException {
        if (index >= arguments.size()) {
            throw new SettingsException(
                    "The flag " + flag + " has no value",
                    "It is the last argument of the command line.",
                    "See thalweg server --help.");
        }
        return arguments.get(index);
    }

    /** @param warnings takes what is allowed and probably not meant */
    ServerSettings settings(Map<String, String> environment, Consumer<String> warnings) throws SettingsException {
        List<String> all = new ArrayList<>(assignments);
        if (idFromHostname) {
            all.add("broker.id=" + idFrom(environment.getOrDefault("HOSTNAME", "")));
        }
        return dev
                ? new DevMode(environment).settings(config, all, warnings)
                : ServerSettings.load(config, environment, all, warnings);
    }

    private static int idFrom(String hostname) throws SettingsException {
        Matcher ordinal = ORDINAL.matcher(hostname);
        if (!ordinal.matches()) {
            throw new SettingsException(
                    "Cannot derive broker.id from the host name '" + hostname + "'",
                    "It does not end with a dash and a number.",
                    "Set broker.id instead of --broker-id-from-hostname.");
        }
        return Integer.parseInt(ordinal.group(1)) + 1;
    }
}
