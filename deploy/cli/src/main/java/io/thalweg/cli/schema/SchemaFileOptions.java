package io.thalweg.cli.schema;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.thalweg.cli.payload.VersionName;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.FileFailure;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaReference;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.codec.file.TextFiles;
import io.thalweg.codec.file.UnreadableTextException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The subject and the schema of {@code register} and {@code check}. */
public final class SchemaFileOptions {
    /** Leaves room for carriage returns. The broker applies the exact limit. */
    private static final int MAX_BYTES = 1 << 20;

    /** A file in UTF-32 has up to four times the bytes of its text in UTF-8. */
    private static final int MAX_FILE_BYTES = 4 * MAX_BYTES;

    @Parameters(index = "0", paramLabel = "SUBJECT", description = "the subject, usually TOPIC-value or TOPIC-key")
    private String subject = "";

    @Parameters(index = "1", paramLabel = "FILE", description = "the schema; - for standard input")
    private String file = "";

    @Option(
            names = "--type",
            paramLabel = "TYPE",
            description = "avro, protobuf or json (default: by the suffix .avsc, .proto or .json)")
    private @Nullable SchemaType type;

    @Option(
            names = "--reference",
            paramLabel = "NAME=SUBJECT[:VERSION]",
            description = "the registered version of an Avro type, a Protobuf import or a JSON $ref; may be repeated")
    private List<String> references = List.of();

    String subject() {
        return subject;
    }

    SchemaDefinition read(InputStream standardInput) {
        SchemaType language = type == null ? typeBySuffix(file, "--type") : type;
        List<SchemaReference> named =
                references.stream().map(SchemaFileOptions::reference).toList();
        return new SchemaDefinition(language, readText(file, standardInput), named);
    }

    /** Reads a schema file in UTF-8, or in any Unicode encoding with a byte-order mark. */
    public static String readText(String file, InputStream standardInput) {
        try (InputStream in = file.equals("-") ? standardInput : Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            String text = bytes.length > MAX_FILE_BYTES ? null : TextFiles.decode(bytes);
            if (text == null || text.getBytes(UTF_8).length > MAX_BYTES) {
                throw new CommandFailure(
                        ExitCode.REFUSED,
                        "SCHEMA_INVALID",
                        file + " exceeds the limit of 512 KiB for a schema",
                        "move some types to referenced schemas");
            }
            return text;
        } catch (UnreadableTextException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "NOT_UTF_8",
                    "line " + e.line() + " of " + file + " " + e.problem(),
                    "save it as UTF-8");
        } catch (IOException e) {
            throw FileFailure.reading(Path.of(file), e);
        }
    }

    /** @param option how the user can specify the type instead */
    public static SchemaType typeBySuffix(String file, String option) {
        return switch (file.substring(file.lastIndexOf('.') + 1).toLowerCase(Locale.ROOT)) {
            case "avsc" -> SchemaType.AVRO;
            case "proto" -> SchemaType.PROTOBUF;
            case "json" -> SchemaType.JSON;
            default ->
                throw new IllegalArgumentException(
                        option + " is required unless the file name ends in .avsc, .proto or .json");
        };
    }

    private static SchemaReference reference(String text) {
        int separator = text.indexOf('=');
        if (separator < 1 || separator == text.length() - 1) {
            throw new IllegalArgumentException("--reference must be NAME=SUBJECT[:VERSION], not '" + text + "'");
        }
        VersionName target = VersionName.parse(text.substring(separator + 1));
        return new SchemaReference(text.substring(0, separator), target.subject(), target.version());
    }
}
