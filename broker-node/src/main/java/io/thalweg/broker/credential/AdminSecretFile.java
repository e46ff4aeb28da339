package io.thalweg.broker.credential;

import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.security.authentication.AdminSecret;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the admin secret as its file has it. A file that is removed or holds no secret ends the old one, since that is
 * what its owner wants; a failure to read, such as too many open files, does not. For one thread at a time.
 */
final class AdminSecretFile {

    private static final Logger LOG = LoggerFactory.getLogger(AdminSecretFile.class);
    private static final String SETTING = "admin.secret.file";

    private final Path file;
    private final AdminSecret secret;
    private String lastWarning = "";

    private AdminSecretFile(Path file, AdminSecret secret) {
        this.file = file;
        this.secret = secret;
    }

    /** Reads the file for the first time. */
    static AdminSecretFile open(Path file, AdminSecret secret) throws SettingsException {
        try {
            secret.replace(SmallFile.read(file, SETTING));
            if (file.getFileSystem().supportedFileAttributeViews().contains("posix")
                    && Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
                LOG.warn("Every user of this machine can read {} ({}). Run chmod o-r on it.", file, SETTING);
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new SettingsException(
                    "Cannot use " + SETTING,
                    String.valueOf(e.getMessage()),
                    "Set it to the path of a file that the broker can read; thalweg access create-secret creates one.");
        }
        return new AdminSecretFile(file, secret);
    }

    void reload() {
        try {
            if (secret.replace(SmallFile.read(file, SETTING))) {
                LOG.info("Reloaded the admin secret from {}", file);
            }
            lastWarning = "";
        } catch (FileNotFoundException | IllegalArgumentException e) {
            secret.remove();
            warn("The user admin cannot authenticate on this broker until " + file + " contains a secret again. "
                    + e.getMessage());
        } catch (IOException e) {
            warn("The previous admin secret remains in use until " + file + " can be read again. " + e.getMessage());
        }
    }

    private void warn(String warning) {
        if (!warning.equals(lastWarning)) {
            lastWarning = warning;
            LOG.warn("{}", warning);
        }
    }
}
