package io.thalweg.metadata.codec;

import com.google.protobuf.ByteString;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.SchemaEdit;
import io.thalweg.metadata.image.SchemaImage;

/**
 * Decodes an image that arrives in pieces: its {@link ImageCodec#head} and its {@link ImageCodec#schemaParts}. Each
 * part is decoded on arrival, so a full schema registry needs neither a second copy nor one long pause. For one thread.
 */
public final class ImageDecoder {
    private final SchemaEdit schemas = new SchemaEdit(SchemaImage.EMPTY);
    private ByteString head = ByteString.EMPTY;

    /** Takes the next bytes of the head. */
    public void addHead(ByteString bytes) {
        head = head.concat(bytes);
    }

    public void addSchemaPart(ByteString part) throws MalformedImageException {
        try {
            SchemaCodec.read(part, schemas);
        } catch (IllegalArgumentException e) {
            throw new MalformedImageException("schema registry: " + e.getMessage(), e);
        }
    }

    /** The digest of the registry that consists of the parts so far. */
    public long schemaDigest(long revision) {
        return schemas.image(revision).digest();
    }

    public ClusterImage finish() throws MalformedImageException {
        return ImageCodec.decode(head.toByteArray(), schemas);
    }
}
