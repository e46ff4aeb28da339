package io.thalweg.broker.config;

import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Properties;

/**
 * A properties file as people save it: in UTF-8, with or without a byte-order mark, or in UTF-16 with one, and with any
 * line ends. What cannot be read is refused with the line and the encoding that it probably has.
 */
final class ConfigurationFile {

    private static final int MOST_BYTES = 1 << 20;
    private static final String SAVE_AS_UTF8 = "Save the file as UTF-8.";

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
        byte[] bytes;
        try (InputStream file = Files.newInputStream(path)) {
            bytes = file.readNBytes(MOST_BYTES + 1);
        } catch (IOException e) {
            throw unreadable(
                    e.getClass().getSimpleName() + ": " + e.getMessage(),
                    "Specify a readable properties file (key = value per line, UTF-8) with --config.");
        }
        if (bytes.length > MOST_BYTES) {
            throw unreadable(
                    "It is larger than " + MOST_BYTES + " bytes.",
                    "Specify a properties file (key = value per line, UTF-8) with --config.");
        }
        if (startsWith(bytes, 0xEF, 0xBB, 0xBF)) {
            return decode(bytes, 3, StandardCharsets.UTF_8);
        }
        if (startsWith(bytes, 0xFF, 0xFE)) {
            return decode(bytes, 2, StandardCharsets.UTF_16LE);
        }
        if (startsWith(bytes, 0xFE, 0xFF)) {
            return decode(bytes, 2, StandardCharsets.UTF_16BE);
        }
        return decode(bytes, 0, StandardCharsets.UTF_8);
    }

    private static boolean startsWith(byte[] bytes, int... mark) {
        for (int index = 0; index < mark.length; index++) {
            if (index == bytes.length || (bytes[index] & 0xFF) != mark[index]) {
                return false;
            }
        }
        return true;
    }

    private String decode(byte[] bytes, int from, Charset charset) throws SettingsException {
        CharsetDecoder decoder = charset.newDecoder()
                .onMalformedInput(CodingErrorAction.REPORT)
                .onUnmappableCharacter(CodingErrorAction.REPORT);
        ByteBuffer input = ByteBuffer.wrap(bytes, from, bytes.length - from);
        CharBuffer text = CharBuffer.allocate(bytes.length - from);
        CoderResult result = decoder.decode(input, text, true);
        text.flip();
        int line = 1 + (int) text.chars().filter(c -> c == '\n').count();
        if (result.isError()) {
            throw unreadable(
                    String.format(
                            Locale.ROOT,
                            "Line %d is not %s: the byte 0x%02X is not part of a valid character. Older editors write"
                                    + " Windows-1252 or ISO 8859-1.",
                            line,
                            charset,
                            input.get(input.position()) & 0xFF),
                    SAVE_AS_UTF8);
        }
        if (text.chars().anyMatch(c -> c == 0)) {
            throw unreadable(
                    "It contains NUL characters, so it may be a binary file or encoded in UTF-16 or UTF-32.",
                    SAVE_AS_UTF8);
        }
        return text.toString();
    }

    private SettingsException unreadable(String why, String remedy) {
        return new SettingsException("Cannot read the configuration file " + path, why, remedy);
    }
}
