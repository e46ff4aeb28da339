package io.thalweg.cli.sso;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;

/** The ways in which single sign-on fails. No failure has a cause, because a parser's message quotes its input. */
public final class SsoFailures {
    /** The provider is down or overloaded. The same request may succeed later. */
    public static final String UNAVAILABLE = "SSO_UNAVAILABLE";

    /** The code or the session is not valid. Only a new login helps. */
    public static final String REJECTED = "SSO_REJECTED";

    /** The provider's configuration does not match the brokers'. */
    public static final String MISCONFIGURED = "SSO_MISCONFIGURED";

    private static final int MAX_QUOTE_CHARS = 300;

    private SsoFailures() {}

    static CommandFailure unavailable(String issuer, String why) {
        return new CommandFailure(
                ExitCode.UNREACHABLE,
                UNAVAILABLE,
                "the identity provider " + issuer + " is unavailable: " + why,
                "check the provider and the network, and try again");
    }

    static CommandFailure rejected(String message) {
        return new CommandFailure(ExitCode.REFUSED, REJECTED, message, "log in again");
    }

    static CommandFailure loginRequired(String message) {
        return new CommandFailure(ExitCode.REFUSED, "UNAUTHENTICATED", message, "run `thalweg login --sso` again");
    }

    static CommandFailure misconfigured(String message) {
        return misconfigured(message, "compare the brokers' sso.* settings with the client at the identity provider");
    }

    static CommandFailure misconfigured(String message, String remedy) {
        return new CommandFailure(ExitCode.FAILED, MISCONFIGURED, message, remedy);
    }

    /** Makes another system's text safe for a terminal or a log. */
    static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_QUOTE_CHARS)).replaceAll("[^ -~]", "?");
    }
}
