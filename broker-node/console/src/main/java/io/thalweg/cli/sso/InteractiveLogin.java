package io.thalweg.cli.sso;

import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.Terminal;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Chooses the flow of {@code thalweg login --sso}, and tells the person what to do. */
public final class InteractiveLogin {
    private static final Duration BROWSER_TIMEOUT = Duration.ofMinutes(10);

    private final Terminal terminal;
    private final @Nullable String browser;

    public InteractiveLogin(Terminal terminal, Map<String, String> environment) {
        this.terminal = terminal;
        this.browser = browser(environment, System.getProperty("os.name", ""));
    }

    /** The program that opens a URL on the person's screen, if there is one. */
    static @Nullable String browser(Map<String, String> environment, String system) {
        if (!environment.getOrDefault("BROWSER", "").isEmpty()) {
            return environment.get("BROWSER");
        }
        if (system.startsWith("Mac")) {
            return environment.containsKey("SSH_CONNECTION") ? null : "open";
        }
        String displays = environment.getOrDefault("DISPLAY", "") + environment.getOrDefault("WAYLAND_DISPLAY", "");
        return displays.isEmpty() ? null : "xdg-open";
    }

    /** Asks a person at a terminal, because a provider that has a session issues the token without a click. */
    public void confirm(SsoClient client, String brokers) {
        if (terminal.inIsTerminal()) {
            String risk = "The cluster at " + brokers + " will get your token for the client "
                    + SsoFailures.printable(client.clientId()) + " of " + SsoFailures.printable(client.issuer());
            terminal.err().print(risk + ". Continue? [Y/n] ");
            terminal.err().flush();
            if (!terminal.readLine().strip().matches("(?i)|y|yes")) {
                throw SsoFailures.loginRequired("the login was canceled");
            }
        }
    }

    /** @param device whether only the device flow may be used. Without a browser, it is tried first in any case */
    public SsoTokens run(SsoClient client, boolean device) throws InterruptedException {
        tell("Logging in at " + SsoFailures.printable(client.issuer() + ", with the client " + client.clientId()));
        var provider = new IdentityProvider(client);
        // A failure of discovery is no reason to try the other flow.
        provider.metadata();
        DeviceLogin code = device ? new DeviceLogin(provider) : deviceLoginWithoutBrowser(provider);
        if (code != null) {
            tell("Open this address on any device, and confirm the code " + code.userCode() + ":\n  "
                    + code.url().toASCIIString());
            return code.await(TimeUnit.SECONDS::sleep);
        }
        try (var login = new LoopbackLogin(client.requests().cliRedirectPort())) {
            return login.run(provider, this::open, BROWSER_TIMEOUT);
        }
    }

    private @Nullable DeviceLogin deviceLoginWithoutBrowser(IdentityProvider provider) {
        try {
            return browser == null ? new DeviceLogin(provider) : null;
        } catch (CommandFailure e) {
            terminal.note("no browser was found, and the device flow is not available: " + e.getMessage());
            return null;
        }
    }

    private void open(URI url) {
        if (browser == null) {
            tell("Open this address in a browser on this machine:\n  " + url.toASCIIString());
            return;
        }
        tell("If no browser opens, use --device, or open this address on this machine:\n  " + url.toASCIIString());
        try {
            new ProcessBuilder(browser, url.toString())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start()
                    .getOutputStream()
                    .close();
        } catch (IOException e) {
            terminal.note("cannot start a browser: " + e.getMessage());
        }
    }

    private void tell(String text) {
        terminal.err().println(text);
    }
}
