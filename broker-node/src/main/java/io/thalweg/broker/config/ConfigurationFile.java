package io.thalweg.broker.config;

import io.thalweg.codec.file.TextFiles;
import io.thalweg.codec.file.UnreadableTextException;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.Properties;

/** A properties file with any line ends, in an encoding that {@link TextFiles} reads. */
final class ConfigurationFile {

    private static final int MOST_BYTES = 1 << 20;

    private final Path path;

    ConfigurationFile(Path path) {
        this.path = path;
    }

    /** Takes the settings in the order of the file. */
    interface Sink {

        /** @param line number of the line where the setting begins, from 1 */
        void accept(String key, String value, int line) throws SettingsException;
    }

    void read(Sink sink) throws SettingsException {
        String[] lines = text().split("\r\n|\r|\n", -1);
        for (int index = 0; index < lines.length; index++) {
            int first = index;
            StringBuilder entry = new StringBuilder(lines[index]);
            while (isContinued(lines, first, index)) {
                index++;
                entry.append('\n').append(lines[index]);
            }
            if (!lines[first].trim().isEmpty()) {
                readEntry(entry.toString(), first + 1, sink);
            }
        }
    }

    private static boolean isContinued(String[] lines, int first, int last) {
        String begin = lines[first].stripLeading();
        if (last + 1 == lines.length || begin.startsWith("#") || begin.startsWith("!")) {
            return false;
        }
        String line = lines[last];
        int backslashes = 0;
        while (backslashes < line.length() && line.charAt(line.length() - 1 - backslashes) == '\\') {
            backslashes++;
        }
        return backslashes % 2 == 1;
    }

    private void readEntry(String entry, int line, Sink sink) throws SettingsException {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(entry));
        } catch (IOException | IllegalArgumentException e) {
            throw unreadable(
                    "Line " + line + " has a \\u that is not followed by four hexadecimal digits.",
                    "Write \\\\ for a backslash.");
        }
        for (String key : properties.stringPropertyNames()) {
            sink.accept(key, properties.getProperty(key), line);
        }
    }

    private String text() throws SettingsException {
        try {
            return TextFiles.read(path, MOST_BYTES);
        } catch (UnreadableTextException e) {
            throw unreadable("Line " + e.line() + " " + e.problem() + ".", "Save the file as UTF-8.");
        } catch (IOException e) {
            throw unreadable(
                    e.getClass().getSimpleName() + ": " + e.getMessage(),
                    "Specify a readable properties file (key = value per line, UTF-8) with --config.");
        }
    }

    private SettingsException unreadable(String why, String remedy) {
        return new SettingsException("Cannot read the configuration file " + path, why, remedy);
    }
}
