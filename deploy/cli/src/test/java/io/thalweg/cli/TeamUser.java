package io.thalweg.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** A user with few permissions. */
final class TeamUser {
    private TeamUser() {}

    /** Creates a user with these ACLs, and returns its profile. */
    static Path profile(CopiedCluster cluster, Path file, String... acls) throws IOException {
        cluster.run("user create team").ended(0);
        cluster.run("token create team --file", file + ".token").ended(0);
        Stream.of(acls).forEach(acl -> cluster.run("acl allow team " + acl).ended(0));
        return Files.writeString(
                Path.of(cluster.name()).resolveSibling("team.properties"),
                Files.readString(Path.of(cluster.name())).replaceAll("(?m)^token.file.*$", "") + "\ntoken.file=" + file
                        + ".token\n");
    }

    static CommandRun runAs(Path profile, String words, Object... more) {
        return CommandRun.of(CopiedCluster.arguments(
                words,
                Stream.concat(Stream.of(more), Stream.of("--profile", profile)).toArray()));
    }
}
