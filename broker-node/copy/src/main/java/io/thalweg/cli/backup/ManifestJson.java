package io.thalweg.cli.backup;

import static io.thalweg.cli.backup.ManifestDocument.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.cfg.CoercionAction;
import tools.jackson.databind.cfg.CoercionInputShape;
import tools.jackson.databind.json.JsonMapper;

/** A manifest as two lines of JSON: its content, and the SHA-256 of that line. Pure. */
final class ManifestJson {

    /** Rejects missing fields, nulls and values of another type, and ignores unknown fields. */
    private static final JsonMapper MAPPER = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .changeDefaultNullHandling(_ -> JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
            .withCoercionConfigDefaults(coercions -> Stream.of(CoercionInputShape.values())
                    .forEach(shape -> coercions.setCoercion(shape, CoercionAction.Fail)))
            .build();

    private static final String MISMATCH = "a field is missing or has the wrong type";
    private static final int SEAL_BYTES = seal(new byte[0]).length;

    /** A later format may have other fields, so its number is read first. */
    private record Header(long format) {}

    private ManifestJson() {}

    static byte[] write(Manifest manifest) {
        byte[] content = content(manifest);
        return ByteBuffer.allocate(content.length + SEAL_BYTES)
                .put(content)
                .put(seal(content))
                .array();
    }

    /** The first line alone. */
    static byte[] content(Manifest manifest) {
        return MAPPER.writeValueAsBytes(ManifestDocument.of(manifest));
    }

    private static byte[] seal(byte[] content) {
        return ("\n{\"sha256\":\"" + sha256(content) + "\"}\n").getBytes(UTF_8);
    }

    static String sha256(byte[] content) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(content));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java has SHA-256", e);
        }
    }

    /** @throws IllegalArgumentException with what is wrong */
    static Manifest read(byte[] stored) {
        byte[] content = Arrays.copyOf(stored, Math.max(0, stored.length - SEAL_BYTES));
        require(
                Arrays.equals(seal(content), Arrays.copyOfRange(stored, content.length, stored.length)),
                "its checksum does not match");
        return parse(content);
    }

    /** The first line alone. */
    static Manifest parse(byte[] content) {
        Manifest manifest = parseWithoutSegments(content);
        require(
                manifest.logs().stream()
                        .allMatch(log ->
                                log.start() == log.end() || !log.segments().isEmpty()),
                "a log has no end offset");
        return manifest;
    }

    /** Also accepts logs without segments, whose batches are in the packs of a {@link StoredCut}. */
    static Manifest parseWithoutSegments(byte[] content) {
        try {
            Header header = MAPPER.readValue(content, Header.class);
            require(header != null && header.format() >= 1, MISMATCH);
            require(header.format() <= ManifestDocument.FORMAT, "it was written by a newer version of thalweg");
            return MAPPER.readValue(content, ManifestDocument.class).toManifest();
        } catch (JacksonException e) {
            throw new IllegalArgumentException(e instanceof DatabindException ? MISMATCH : "it is not valid JSON", e);
        }
    }
}
