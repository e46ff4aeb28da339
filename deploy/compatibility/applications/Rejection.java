import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.NewTopic;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Leaves the rejected creation of a topic in the Raft log. A broker proposes only what its image allows, so the request
 * must race with another for the same name, which can take several rounds.
 */
final class Rejection {
    private static final int ROUNDS = 30;
    private static final int REQUESTS = 4;

    public static void main(String[] args) throws IOException {
        try (var client = Cluster.client()) {
            for (int round = 0; round < ROUNDS; round++) {
                String name = "contested-%02d".formatted(round);
                if (race(client.admin(), name)) {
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

    private static CompletableFuture<Boolean> create(Admin admin, String name) {
        return admin.createTopic(NewTopic.named(name).partitions(1).replicas(3))
                .handle((created, failure) -> failure == null);
    }

    private static int commandsWith(String name) throws IOException {
        int count = 0;
        try (var files = Files.walk(Cluster.DIRECTORY.resolve("broker-1/data/metadata"))) {
            for (Path file : files.toList()) {
                if (file.getFileName().toString().startsWith("log_")) {
                    count += Files.readString(file, StandardCharsets.ISO_8859_1).split(name, -1).length - 1;
                }
            }
        }
        return count;
    }
}
