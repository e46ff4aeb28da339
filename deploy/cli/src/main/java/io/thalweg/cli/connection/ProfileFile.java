package io.thalweg.cli.connection;

import io.thalweg.cli.secret.PrivateFiles;
import io.thalweg.cli.sso.SavedLogin;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.security.Profile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/**
 * Where a profile is, or will be.
 *
 * @param name as the user calls it: a name, or a path
 */
public record ProfileFile(String name, Path path) {
    static final String SUFFIX = ".properties";
    static final String LOGIN_TOKEN_SUFFIX = ".login-token";

    public ProfileFile {
        path = path.toAbsolutePath();
    }

    public boolean exists() {
        return Files.isRegularFile(path);
    }

    /** Refuses with exit code 3 if it is not there. */
    public void requireExists() {
        if (!exists()) {
            throw new CommandFailure(
                    ExitCode.NOT_FOUND,
                    "PROFILE_NOT_FOUND",
                    "profile " + name + " does not exist",
                    "run `thalweg profile list` to see the profiles;" + " check THALWEG_PROFILE, or use --profile none",
                    Map.of("file", path.toString()));
        }
    }

    public Profile read() {
        requireExists();
        return Profile.read(path);
    }

    /** Writes or replaces it, with absolute paths. */
    public void write(Profile profile) {
        var text = new StringBuilder("# A Thalweg profile. It holds paths, no secrets.\n");
        profile.values()
                .forEach((key, value) -> text.append(key)
                        .append(" = ")
                        .append(value.replace("\\", "\\\\").replace("\n", "\\n").replace("\r", "\\r"))
                        .append('\n'));
        PrivateFiles.write(path, text.toString());
    }

    /** Deletes the tokens that {@code login} saved for this profile. */
    public void deleteLogin() {
        new SavedLogin(loginToken()).endRenewal();
        PrivateFiles.delete(loginToken());
    }

    /** Where {@code login} keeps the token of this profile. */
    public Path loginToken() {
        return path.resolveSibling(path.getFileName().toString().replace(SUFFIX, "") + LOGIN_TOKEN_SUFFIX)
                .normalize();
    }
}
