import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Usage: Rejection duplicate|drain. Leaves the rejected creation of a topic in the Raft log. A broker proposes only what
 * its image allows, so the request must race with the change that rules it out, which can take several rounds.
 */
final class Rejection {
    private static final Path DIRECTORY = Path.of(System.getProperty("cluster"));
    private static final int ROUNDS = 30;
    private static final int REQUESTS = 4;

    public static void main(String[] args) throws Exception {
        var builder = ThalwegClient.builder().requestTimeout(Duration.ofSeconds(20));
        Path profile = DIRECTORY.resolve("security/admin.properties");
        if (Files.exists(profile)) {
            // 0.1.0 has no profiles.
            builder.getClass().getMethod("profile", Path.class).invoke(builder, profile);
        } else {
            builder.bootstrap(System.getProperty("bootstrap"));
        }
        try (var client = builder.connect()) {
            client.admin().listTopics(false).join();
            for (int round = 0; round < ROUNDS; round++) {
                String name = "contested-%02d".formatted(round);
                if (args[0].equals("drain") ? raceWithDrain(client.admin(), name) : race(client.admin(), name)) {
                    System.out.println("the Raft log has a rejected creation of " + name);
                    return;
                }
            }
        }
        throw new AssertionError("no rejected command has reached the Raft log");
    }

    private static boolean race(Admin admin, String name) throws IOException {
        List<CompletableFuture<Boolean>> creations = new ArrayList<>();
        for (int i = 0; i < REQUESTS; i++) {
            creations.add(create(admin, name));
        }
        long accepted = creations.stream().filter(CompletableFuture::join).count();
        return accepted == 1 && commandsWith(name) > 1;
    }

    /** From feature level 4 on, the same command is accepted. */
    private static boolean raceWithDrain(Admin admin, String name) throws IOException {
        var drain = admin.drainBroker(3);
        boolean accepted = create(admin, name).join();
        drain.join();
        admin.undrainBroker(3).join();
        return !accepted && commandsWith(name) > 0;
    }

    private static CompletableFuture<Boolean> create(Admin admin, String name) {
        return admin.createTopic(NewTopic.named(name).partitions(1).replicas(3))
                .handle((created, failure) -> failure == null);
    }

    private static int commandsWith(String name) throws IOException {
        int count = 0;
        try (var files = Files.walk(DIRECTORY.resolve("broker-1/data/metadata"))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith("log_")) {
                    count += Files.readString(file, StandardCharsets.ISO_8859_1).split(name, -1).length - 1;
                }
            }
        }
        return count;
    }
}
