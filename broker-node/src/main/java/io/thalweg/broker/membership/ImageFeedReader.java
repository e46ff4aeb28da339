package io.thalweg.broker.membership;

import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.codec.CommandCodec;
import io.thalweg.metadata.codec.ImageDecoder;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.ImageChanges;
import io.thalweg.proto.v1.Digest;
import io.thalweg.proto.v1.FeedEntry;
import io.thalweg.proto.v1.ImageChunk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns what the feed sends into images: a whole image in pieces, or commands, which it applies as the metadata leader
 * did. An entry at or below the image's index is skipped, so a feed may begin too early but never too late. Not
 * thread-safe.
 */
final class ImageFeedReader {

    private ClusterImage image;
    private @Nullable ImageDecoder pieces;

    ImageFeedReader(ClusterImage initial) {
        this.image = initial;
    }

    ClusterImage image() {
        return image;
    }

    /** A stream begins: pieces of an image that the last one did not finish are worthless. */
    void onStream() {
        pieces = null;
    }

    /** Takes a piece; returns the changes when it was the last one and the image is newer, else null. */
    @Nullable
    ImageChanges onChunk(ImageChunk chunk) {
        ImageDecoder collected = pieces == null ? new ImageDecoder() : pieces;
        pieces = collected;
        try {
            collected.addHead(chunk.getChunk());
            if (chunk.hasSchemaPart()) {
                collected.addSchemaPart(chunk.getSchemaPart());
            }
            if (!chunk.getLast()) {
                return null;
            }
            pieces = null;
            return replace(collected.finish());
        } catch (IOException e) {
            throw new UncheckedIOException("the metadata feed sent an invalid image", e);
        }
    }

    private @Nullable ImageChanges replace(ClusterImage next) {
        if (next.index() <= image.index()) {
            return null;
        }
        image = next;
        return ImageChanges.all(next.index());
    }

    /** Whether the image had another digest at that index. An index that it does not remember proves nothing. */
    boolean differsFrom(Digest confirmed) {
        Long own = image.digestAt(confirmed.getIndex());
        return own != null && own != confirmed.getHash();
    }

    /**
     * Applies entries in order; returns what all of them changed, or null when there was nothing new.
     *
     * @throws IllegalStateException if a command cannot be decoded
     */
    @Nullable
    ImageChanges onEntries(List<FeedEntry> entries) {
        ImageChanges all = null;
        for (FeedEntry entry : entries) {
            if (entry.getIndex() <= image.index()) {
                continue;
            }
            Applied applied =
                    CommandApply.apply(image, CommandCodec.decodeCommitted(entry.getCommand()), entry.getIndex());
            image = applied.image();
            all = all == null ? applied.changes() : all.then(applied.changes());
        }
        return all;
    }
}
