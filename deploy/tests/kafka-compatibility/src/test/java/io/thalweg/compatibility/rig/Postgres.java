package io.thalweg.compatibility.rig;

import io.thalweg.broker.net.FreePorts;
import io.thalweg.system.chaos.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A PostgreSQL server on the loopback address, with logical decoding. Its programs are found by {@code pg_config}. */
public final class Postgres implements AutoCloseable {
    public static final String USER = "postgres";

    /** The server refuses to run as root. */
    private static final boolean ROOT = "root".equals(System.getProperty("user.name"));

    /** The ID of {@code nobody}. Only some distributions of PostgreSQL create a user of their own. */
    private static final int OWNER = 65534;

    private final Path programs = programs();
    private final int port = FreePorts.find(1).get(0);
    private final Path folder = Files.createTempDirectory("thalweg-postgres-");
    private final Running server;

    public Postgres() throws IOException {
        if (ROOT) {
            Program.of("chown", OWNER, folder).run();
        }
        asOwner("initdb")
                .with("-D", folder, "-U", USER, "-A", "trust", "--no-sync", "--no-locale", "-E", "UTF8")
                .run();
        server = asOwner("postgres")
                .with("-D", folder, "-k", folder, "-p", port)
                .line("-h 127.0.0.1 -c wal_level=logical")
                .start();
        server.await("the database", () -> server.err().contains("ready to accept connections"));
    }

    public static boolean isInstalled() {
        return Program.of("pg_config").works() && Files.isExecutable(programs().resolve("initdb"));
    }

    private static Path programs() {
        return Path.of(Program.of("pg_config", "--bindir").run().strip());
    }

    private Program asOwner(String program) {
        String path = programs.resolve(program).toString();
        return ROOT
                ? Program.of("setpriv", "--reuid", OWNER, "--regid", OWNER, "--clear-groups", path)
                : Program.of(path);
    }

    public int port() {
        return port;
    }

    public void execute(String sql) {
        Program.of(programs.resolve("psql").toString(), "-h", "127.0.0.1", "-p", port, "-U", USER, "-c", sql)
                .run();
    }

    @Override
    public void close() throws IOException {
        try (server) {
            asOwner("pg_ctl").with("stop", "-D", folder, "-m", "immediate").run();
        }
        Folders.delete(folder);
    }
}
