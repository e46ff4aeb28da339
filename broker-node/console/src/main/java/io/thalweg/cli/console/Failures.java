package io.thalweg.cli.console;

import io.thalweg.cli.terminal.FailureReport;

/** Failures as the command line reports them, but for the remedies that name its options. */
final class Failures {
    private Failures() {}

    static FailureReport report(RuntimeException thrown) {
        FailureReport report = FailureReport.of(thrown, "");
        String remedy = switch (report.reason()) {
            case "USAGE" -> "correct the input";
            case "UNAUTHENTICATED" -> "check the password or token, and log in again";
            case "TLS_FAILED" ->
                "the console connects to the brokers as a client; set"
                        + " `console.tls.ca` to the CA that signed their certificates";
            default -> report.remedy();
        };
        return new FailureReport(report.exitCode(), report.reason(), report.message(), remedy, report.details());
    }

    static int status(FailureReport report) {
        return switch (report.exitCode()) {
            case USAGE -> 400;
            case REFUSED -> 403;
            case NOT_FOUND -> 404;
            case UNHEALTHY, UNREACHABLE -> 503;
            case OK, FAILED -> 500;
        };
    }
}
