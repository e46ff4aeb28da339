package io.thalweg.broker.app;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.thalweg.broker.kafka.admin.LogLevels;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Changes Logback's levels. Load this class only if Logback is in use: the test kit does not include it. */
final class LogbackLevels implements LogLevels {
    private final LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();

    /** The level that each changed logger had at first; empty if it inherited its level. */
    private final Map<String, Optional<Level>> configured = new HashMap<>();

    @Override
    public SortedMap<String, String> levels() {
        SortedMap<String, String> levels = new TreeMap<>();
        for (Logger logger : context.getLoggerList()) {
            String name = logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName();
            levels.put(name, logger.getEffectiveLevel().toString());
        }
        return levels;
    }

    @Override
    public synchronized void set(String name, @Nullable String level) {
        Logger logger = context.getLogger(name);
        Optional<Level> original = configured.computeIfAbsent(name, first -> Optional.ofNullable(logger.getLevel()));
        logger.setLevel(level == null ? original.orElse(null) : Level.toLevel(level));
    }
}
