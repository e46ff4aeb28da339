import io.thalweg.cli.Main;
import io.thalweg.cli.terminal.Terminal;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Runs the command line of any build in this JVM. Each line of input names a directory that commands.sh prepared. */
public final class CommandServer {
    private CommandServer() {}

    public static void main(String[] args) throws ReflectiveOperationException {
        Locale.setDefault(Locale.ROOT);
        Method main = Main.class.getDeclaredMethod("run", Terminal.class, Map.class, String[].class);
        main.setAccessible(true);
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(line -> new Thread(() -> serve(main, Path.of(line))).start());
    }

    private static void serve(Method main, Path call) {
        try {
            Files.writeString(call.resolve("status"), run(main, call) + "\n");
        } catch (IOException | ReflectiveOperationException e) {
            // An exit code could pass for a rejection that the check expects.
            e.printStackTrace();
            Runtime.getRuntime().halt(1);
        }
    }

    private static int run(Method main, Path call) throws IOException, ReflectiveOperationException {
        List<String> words = List.of(Files.readString(call.resolve("words")).split("\0", -1));
        Map<String, String> environment = new HashMap<>(System.getenv());
        environment.put("THALWEG_BOOTSTRAP", words.get(0));
        environment.put("THALWEG_PROFILE", words.get(1));
        String[] arguments = words.subList(2, words.size() - 1).toArray(String[]::new);
        try (var in = Files.newInputStream(call.resolve("in"));
                var out = Files.newOutputStream(call.resolve("out"));
                var err = new PrintStream(call.resolve("err").toFile(), StandardCharsets.UTF_8)) {
            return (int) main.invoke(null, Terminal.of(in, out, err, false, false), environment, arguments);
        }
    }
}
