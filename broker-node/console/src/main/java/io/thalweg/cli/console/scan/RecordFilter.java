package io.thalweg.cli.console.scan;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.thalweg.client.api.Header;
import io.thalweg.client.internal.batching.RecordCursor;
import io.thalweg.proto.console.ScanRequest;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether a record is one that is searched for. It takes time linear in the record. */
final class RecordFilter {
    private static final int LONGEST_TEXT = 1_000;
    private static final int MAX_KEYS = 8;

    private final List<ByteBuffer> keys;
    private final long sinceMillis;
    private final long lastMillis;
    private final FoldedText text;

    RecordFilter(ScanRequest request) {
        if (request.getText().length() > LONGEST_TEXT) {
            throw new IllegalArgumentException("the text to search for has more than " + LONGEST_TEXT + " characters");
        }
        if (request.getKeysCount() > MAX_KEYS) {
            throw new IllegalArgumentException("a search takes at most " + MAX_KEYS + " keys");
        }
        keys = request.getKeysList().stream()
                .map(ByteString::asReadOnlyByteBuffer)
                .toList();
        sinceMillis = request.hasSinceMillis() ? request.getSinceMillis() : Long.MIN_VALUE;
        lastMillis = request.hasUntilMillis() ? request.getUntilMillis() - 1 : Long.MAX_VALUE;
        text = new FoldedText(request.getText());
    }

    boolean takesAll() {
        return keys.isEmpty() && text.isEmpty() && sinceMillis == Long.MIN_VALUE && lastMillis == Long.MAX_VALUE;
    }

    boolean takes(RecordCursor record) {
        if (record.createTime() < sinceMillis || record.createTime() > lastMillis || !hasKey(record.key())) {
            return false;
        }
        if (text.isEmpty() || isIn(record.key()) || isIn(record.value())) {
            return true;
        }
        for (Header header : record.headers()) {
            if (isIn(ByteBuffer.wrap(header.name().getBytes(UTF_8))) || isIn(ByteBuffer.wrap(header.value()))) {
                return true;
            }
        }
        return false;
    }

    private boolean hasKey(@Nullable ByteBuffer key) {
        return keys.isEmpty() || (key != null && keys.contains(key));
    }

    private boolean isIn(@Nullable ByteBuffer bytes) {
        return bytes != null && text.isIn(bytes);
    }
}
