package io.thalweg.broker.kafka.admin;

import io.thalweg.broker.kafka.ApiTable;
import io.thalweg.broker.kafka.admin.config.ConfigKey;
import io.thalweg.broker.kafka.admin.config.ShownConfig;
import io.thalweg.broker.security.audit.Actor;
import io.thalweg.broker.security.audit.AuditEvent;
import io.thalweg.broker.security.audit.AuditLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import thalweg.shaded.kafka.common.protocol.ApiKeys;
import thalweg.shaded.kafka.common.protocol.Errors;

/** This broker's log levels as Kafka's resource {@code broker-loggers}. The caller checks permissions. Thread-safe. */
public final class LoggerConfigs {
    private static final List<String> LEVELS = List.of("TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF");

    /**
     * Only the configuration file sets these loggers and their descendants. A client must not silence the audit log,
     * or make the libraries log the messages that they transfer, which contain credentials and records.
     */
    private static final List<String> PROTECTED = List.of("thalweg.audit", "io.grpc", "io.netty", "org.apache.ratis");

    /** Kafka's well-known loggers, and the package that does the same work. */
    private static final Map<String, String> ALIASES = Map.ofEntries(
            Map.entry("kafka", "io.thalweg"),
            Map.entry("org.apache.kafka", "io.thalweg"),
            Map.entry("kafka.server", "io.thalweg.broker"),
            Map.entry("kafka.controller", "io.thalweg.metadata"),
            Map.entry("org.apache.kafka.controller", "io.thalweg.metadata"),
            Map.entry("kafka.request.logger", "io.thalweg.broker.kafka"),
            Map.entry("kafka.network.RequestChannel$", "io.thalweg.broker.kafka"),
            Map.entry("kafka.server.KafkaApis", "io.thalweg.broker.kafka"),
            Map.entry("kafka.server.ReplicaManager", "io.thalweg.broker.runtime"),
            Map.entry("kafka.log", "io.thalweg.broker.storage"),
            Map.entry("kafka.log.LogCleaner", "io.thalweg.broker.runtime.cleaner"),
            Map.entry("org.apache.kafka.storage.internals.log.LogCleaner", "io.thalweg.broker.runtime.cleaner"),
            Map.entry("kafka.authorizer.logger", "io.thalweg.broker.rpc.authorization"),
            Map.entry("state.change.logger", "io.thalweg.broker.rpc.admin"));

    private final @Nullable LogLevels levels;
    private final AuditLog audit;

    /** @param levels null if the process does not use Logback */
    public LoggerConfigs(@Nullable LogLevels levels, AuditLog audit) {
        this.levels = levels;
        this.audit = audit;
        // A logger exists only once it has been requested.
        PROTECTED.forEach(LoggerFactory::getLogger);
        ALIASES.values().forEach(LoggerFactory::getLogger);
    }

    List<ShownConfig> describe() {
        List<ShownConfig> shown = new ArrayList<>();
        current()
                .forEach((name, level) -> shown.add(new ShownConfig(
                        new ConfigKey(name, name, ConfigKey.ValueType.STRING, "The log level."),
                        level,
                        null,
                        ShownConfig.Source.LOGGER,
                        isProtected(name))));
        return shown;
    }

    /** Applies all changes or none. */
    void alter(String broker, Map<String, String> set, Set<String> reset, boolean validateOnly, Actor actor) {
        Map<String, String> current = current();
        reset.forEach(name -> requireChangeable(name, current));
        set.forEach((name, level) -> {
            requireChangeable(name, current);
            if (!LEVELS.contains(level)) {
                throw Errors.INVALID_CONFIG.exception("Unknown log level '" + level + "'. Use one of " + LEVELS + ".");
            }
        });
        if (reset.contains(LogLevels.ROOT)) {
            throw Errors.INVALID_REQUEST.exception("The root logger's level cannot be deleted. Set it to INFO.");
        }
        if (validateOnly) {
            return;
        }
        LogLevels target = available();
        // Without levels of their own, these would inherit the change.
        PROTECTED.forEach(name -> target.set(name, current.get(name)));
        reset.forEach(name -> target.set(ALIASES.getOrDefault(name, name), null));
        set.forEach(
                (name, level) -> target.set(ALIASES.getOrDefault(name, name), level.equals("FATAL") ? "ERROR" : level));
        String action = ApiTable.methodName(ApiKeys.INCREMENTAL_ALTER_CONFIGS);
        audit.record(AuditEvent.done(actor, action, "broker:" + broker, "loggers=" + set + " reset=" + reset, 0));
    }

    private Map<String, String> current() {
        Map<String, String> current = available().levels();
        ALIASES.forEach((alias, name) -> current.put(alias, Objects.requireNonNull(current.get(name))));
        return current;
    }

    private LogLevels available() {
        if (levels == null) {
            throw Errors.INVALID_REQUEST.exception(
                    "This broker is embedded in a program without Logback. Set log levels in that program.");
        }
        return levels;
    }

    private static void requireChangeable(String name, Map<String, String> current) {
        if (!current.containsKey(name)) {
            throw Errors.INVALID_CONFIG.exception(
                    "The logger '" + name + "' does not exist. Describe the broker's loggers to list them.");
        }
        if (isProtected(name)) {
            throw Errors.INVALID_CONFIG.exception("Changing the logger '" + name + "' could hide audit events or expose"
                    + " credentials. Set its level in the broker's Logback configuration.");
        }
    }

    private static boolean isProtected(String name) {
        return PROTECTED.stream().anyMatch(parent -> name.equals(parent) || name.startsWith(parent + "."));
    }
}
