package io.thalweg.cli.terminal;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.objectstore.ObjectStoreException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A failure as the user gets it, on standard error: three lines or a JSON object.
 *
 * @param exitCode how the process ends
 * @param reason upper case with underscores; stable
 * @param message what failed
 * @param remedy what to try
 * @param details facts by name
 */
public record FailureReport(
        ExitCode exitCode, String reason, String message, String remedy, Map<String, String> details) {
    private static final String REPORT_IT = "run the command again with THALWEG_LOG=DEBUG and report the output";

    /** An API token behind its id, or a JWT: given by mistake as a file or a name, it must not reach a log. */
    private static final Pattern TOKEN =
            Pattern.compile("(?<=twt_\\p{XDigit}{16}_)\\w+|eyJ[\\w-]{8,}\\.[\\w-]+\\.[\\w-]+");

    public FailureReport {
        details = Map.copyOf(details);
    }

    /**
     * What to say about anything that a command threw.
     *
     * @param help the command that explains how it is used
     */
    public static FailureReport of(Throwable thrown, String help) {
        if (thrown instanceof CommandFailure own) {
            return new FailureReport(own.exitCode(), own.reason(), message(own), own.remedy(), own.details());
        }
        if (thrown instanceof ObjectStoreException store) {
            return ofStore(store);
        }
        if (thrown instanceof IllegalArgumentException wrong) {
            return usage(message(wrong), help);
        }
        ThalwegException known = ThalwegException.from(thrown);
        boolean ours = known == thrown || known.getCause() != thrown;
        return new FailureReport(
                ExitCode.of(known.reason()),
                known.reason().name(),
                ours ? message(known) : thrown.toString(),
                ours ? Remedies.of(known) : REPORT_IT,
                known.details());
    }

    private static FailureReport ofStore(ObjectStoreException failure) {
        ExitCode exitCode = switch (failure.kind()) {
            case DENIED, INVALID_CONFIG, ARCHIVED -> ExitCode.REFUSED;
            case UNREACHABLE -> ExitCode.UNREACHABLE;
            case FAILED -> ExitCode.FAILED;
        };
        String reason = failure.kind() == ObjectStoreException.Kind.INVALID_CONFIG ? "INVALID_CONFIG" : "STORE_FAILED";
        return new FailureReport(exitCode, reason, message(failure), failure.remedy(), Map.of());
    }

    /** The command line is wrong. */
    public static FailureReport usage(String message, String help) {
        return new FailureReport(ExitCode.USAGE, "USAGE", message, "see `" + help + "`", Map.of());
    }

    private static String message(Throwable thrown) {
        String message = thrown.getMessage();
        return message == null ? thrown.getClass().getSimpleName() : message;
    }

    /** What failed, why, what to try: a line each, unless the message itself has several. */
    public String text() {
        return Words.escapedLines(
                withoutTokens("error: " + message + "\n  why: " + reason + facts() + "\n  try: " + remedy + "\n"));
    }

    private static String withoutTokens(String text) {
        return TOKEN.matcher(text).replaceAll("***");
    }

    private String facts() {
        return details.isEmpty()
                ? ""
                : new TreeMap<>(details)
                        .entrySet().stream()
                                .map(fact -> fact.getKey() + "=" + fact.getValue())
                                .collect(Collectors.joining(", ", " (", ")"));
    }

    /** {@code {"error":{"reason","message","remedy","details":{}}}}. */
    public String json() {
        Map<String, Object> error = new LinkedHashMap<>();
        error.put("reason", reason);
        error.put("message", message);
        error.put("remedy", remedy);
        error.put("details", new TreeMap<>(details));
        return withoutTokens(Json.text(Map.of("error", error)));
    }
}
