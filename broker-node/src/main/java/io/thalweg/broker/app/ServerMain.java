package io.thalweg.broker.app;

import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.net.NameLookups;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Entry point of {@code thalweg server}. Exit codes: 0 normal shutdown, 1 failure, 2 invalid command line or setting, 4
 * refused to start (port in use, data directory or broker id belongs to another broker, broker removed from the
 * cluster).
 */
public final class ServerMain {

    /** Stopped in order. */
    public static final int STOPPED = 0;
    /** A fault while starting or serving. */
    public static final int FAULT = 1;
    /** Wrong command line or setting. */
    public static final int USAGE = 2;
    /** Something that this broker needs belongs to another. */
    public static final int REFUSED = 4;

    private static final String SCHEDULER_PROPERTY = "jdk.virtualThreadScheduler.parallelism";

    /** The prefixes of the system properties of Netty, and of the copy that Ratis shades. */
    private static final List<String> NETTY_PREFIXES = List.of("io.netty.", "org.apache.ratis.thirdparty.io.netty.");

    private static final String LOGGING_PROPERTY = "logback.configurationFile";
    private static final String LOGGING_RESOURCE = "io/thalweg/broker/app/logback.xml";

    private ServerMain() {}

    /** Runs the server and exits. */
    public static void main(String[] args) {
        System.exit(run(args));
    }

    /** Runs a broker until the process is told to stop; returns the exit code. */
    public static int run(String[] args) {
        NameLookups.forgetSoon();
        if (System.getProperty(LOGGING_PROPERTY) == null) {
            System.setProperty(LOGGING_PROPERTY, LOGGING_RESOURCE);
        }
        // gRPC logs by java.util.logging; only what is wrong is of interest, and belongs into the same log.
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        Logger.getLogger("").setLevel(Level.WARNING);
        if (args.length > 0 && args[0].equals("recover")) {
            return recover(List.of(args).subList(1, args.length));
        }
        CommandLine line;
        ServerSettings settings;
        try {
            line = CommandLine.parse(List.of(args));
            if (line.help()) {
                System.out.print(CommandLine.USAGE);
                return STOPPED;
            }
            if (line.check()) {
                return ServerCheck.run(line, System.getenv(), System.out);
            }
            settings = readAndStartLog(line);
        } catch (SettingsException e) {
            say(e.getMessage(), e.why(), e.remedy());
            return USAGE;
        }
        limitLibraryPools(
                System.getProperties(),
                settings.node().cpus(),
                Runtime.getRuntime().availableProcessors());
        try {
            if (line.dev()) {
                DevMode.claim(settings.node().dataDirectory(), settings.node().clusterId());
            }
            new ServerProcess(settings, line.dev()).run();
            return STOPPED;
        } catch (StartRefusal e) {
            say(e.getMessage(), e.why(), e.remedy());
            return REFUSED;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return FAULT;
        }
    }

    /**
     * Sizes the pools that libraries would derive from the available CPUs, unless the operator has sized them. Must be
     * called before those libraries are used.
     */
    static void limitLibraryPools(Properties properties, int cpus, int availableCpus) {
        // Netty creates up to two arenas and default event loops per CPU. One arena for each event loop of a port
        // is enough, and the default loops carry only Raft, sessions and single calls.
        int nettyCpus = Math.min(cpus, Math.max(2, cpus / 4));
        for (String prefix : NETTY_PREFIXES) {
            properties.putIfAbsent(prefix + "availableProcessors", Integer.toString(nettyCpus));
        }
        if (cpus < availableCpus) {
            properties.putIfAbsent(SCHEDULER_PROPERTY, Integer.toString(Math.max(2, cpus)));
        }
    }

    private static int recover(List<String> arguments) {
        try {
            CommandLine line = CommandLine.parse(arguments.stream()
                    .filter(each -> !RecoverCommand.FLAGS.contains(each))
                    .toList());
            if (line.help()) {
                System.out.print(RecoverCommand.USAGE);
            } else if (line.check() || line.dev()) {
                throw new SettingsException(
                        "Cannot recover with --check or --dev",
                        "Those options are for the server.",
                        "See thalweg server recover --help.");
            } else {
                new RecoverCommand(readAndStartLog(line), arguments, System.in, System.out).run();
            }
            return STOPPED;
        } catch (SettingsException e) {
            say(e.getMessage(), e.why(), e.remedy());
            return USAGE;
        } catch (StartRefusal e) {
            say(e.getMessage(), e.why(), e.remedy());
            return REFUSED;
        }
    }

    /** Warnings about the settings wait until the form of the log is known. */
    private static ServerSettings readAndStartLog(CommandLine line) throws SettingsException {
        LogEscaping.install();
        List<String> warnings = new ArrayList<>();
        try {
            ServerSettings settings = line.settings(System.getenv(), warnings::add);
            if (settings.monitoring().jsonLog()) {
                JsonLogLines.switchOn();
            }
            return settings;
        } finally {
            warnings.forEach(LoggerFactory.getLogger(ServerMain.class)::warn);
        }
    }

    private static void say(@Nullable String what, String why, String remedy) {
        System.err.println("thalweg: " + what);
        System.err.println("  why: " + why);
        System.err.println("  try: " + remedy);
    }
}
