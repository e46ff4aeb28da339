package io.thalweg.cli.secret;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.PrintStream;
import org.jspecify.annotations.Nullable;

/**
 * Asks at the controlling terminal, as ssh does. Java's console would not do: there is none when records are piped in
 * or a token is piped out.
 */
public final class TtyPrompt implements PasswordPrompt {
    private static final File TTY = new File("/dev/tty");

    @Override
    public @Nullable String ask(String question) {
        try (var in = new FileInputStream(TTY);
                var out = new PrintStream(TTY, UTF_8)) {
            String settings = stty("-g");
            // Ctrl-C must not leave the shell without its echo.
            var onExit = new Thread(() -> restore(settings, out), "restore-echo");
            Runtime.getRuntime().addShutdownHook(onExit);
            try {
                stty("-echo");
                out.print(question);
                out.flush();
                return SecretText.nextLine(in, "the password");
            } finally {
                restore(settings, out);
                Runtime.getRuntime().removeShutdownHook(onExit);
            }
        } catch (IOException e) {
            // There is no terminal, or it would show the password.
            return null;
        }
    }

    private static void restore(String settings, PrintStream out) {
        out.println();
        try {
            stty(settings);
        } catch (IOException e) {
            out.println("note: if the terminal does not echo your input, run `stty echo`");
        }
    }

    private static String stty(String argument) throws IOException {
        Process stty = new ProcessBuilder("stty", argument)
                .redirectInput(TTY)
                .redirectErrorStream(true)
                .start();
        String answer = new String(stty.getInputStream().readAllBytes(), UTF_8).strip();
        if (stty.onExit().join().exitValue() != 0) {
            throw new IOException(answer);
        }
        return answer;
    }
}
