package io.thalweg.broker.config;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the path of a folder that is created when missing. A path with something in it that nobody means would start an
 * empty broker in a new folder beside the data, so it is refused; a folder of that very name that is in use is taken.
 */
final class FolderSetting {

    private static final Pattern URL = Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*:.*");
    private static final Pattern SPACES = Pattern.compile(".*(\\s/|/\\s).*");
    private static final Pattern SEVERAL = Pattern.compile(".*[,;:]\\s*/.*");

    private final String key;
    private final SettingValue value;
    private final Consumer<String> warnings;

    FolderSetting(String key, SettingValue value, Consumer<String> warnings) {
        this.key = key;
        this.value = value;
        this.warnings = warnings;
    }

    Path read() throws SettingsException {
        Path written = written();
        Path folder = written.toAbsolutePath().normalize();
        String strange = strange(value.text());
        if (strange != null && !isMeant(written, folder)) {
            throw refused(strange + " The broker would start without data in a new directory of that name.");
        }
        if (strange != null) {
            warnings.accept(key + " = " + value.text() + " (" + value.origin() + ") is the existing directory " + folder
                    + ". Check that this is intended: " + strange);
        } else if (!written.isAbsolute()) {
            warnings.accept(key + " = " + value.text() + " (" + value.origin()
                    + ") depends on the broker's working directory and resolves to " + folder
                    + ". Use an absolute path.");
        }
        return folder;
    }

    private Path written() throws SettingsException {
        if (value.text().isEmpty()) {
            throw refused("It is empty.");
        }
        try {
            return Path.of(value.text());
        } catch (InvalidPathException e) {
            String invisible = StrayText.invisible(value.text());
            throw refused(
                    invisible != null
                            ? invisible
                            : e.getReason() + ": file names use the encoding of the locale, which is "
                                    + System.getProperty("sun.jnu.encoding") + ".");
        }
    }

    private static @Nullable String strange(String path) {
        if (path.startsWith("~")) {
            return "'~' is expanded only by shells, not in settings.";
        }
        if (URL.matcher(path).matches()) {
            return "A URL or a drive letter is not a valid path.";
        }
        if (SEVERAL.matcher(path).matches()) {
            return "A broker has only one data directory.";
        }
        if (SPACES.matcher(path).matches()) {
            return "A directory name begins or ends with a space.";
        }
        return StrayText.in(path);
    }

    /** True when the folder holds something already, or when what is strange lies in folders above that exist. */
    private static boolean isMeant(Path written, Path folder) {
        if (isInUse(folder)) {
            return true;
        }
        Path existing = folder;
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        return written.isAbsolute()
                && existing != null
                && strange(existing.relativize(folder).toString()) == null;
    }

    private static boolean isInUse(Path folder) {
        if (!Files.isDirectory(folder)) {
            return false;
        }
        try (DirectoryStream<Path> content = Files.newDirectoryStream(folder)) {
            return content.iterator().hasNext();
        } catch (IOException e) {
            return true;
        }
    }

    private SettingsException refused(String why) {
        return new SettingsException(
                key + " = " + value.text() + " (" + value.origin() + ") is not allowed",
                why,
                "Specify only the absolute path of the directory, for example " + key + " = /var/lib/thalweg");
    }
}
