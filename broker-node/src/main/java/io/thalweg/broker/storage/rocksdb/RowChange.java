package io.thalweg.broker.storage.rocksdb;

import java.nio.ByteBuffer;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** A change of rows that is on its way to RocksDB. It owns its arrays. */
final class RowChange {
    enum Kind {
        PUT,
        DELETE,
        /** From the key to the value, exclusive. */
        DELETE_RANGE
    }

    private final Kind kind;
    private final Family family;
    private final byte[] key;
    private byte[] value;

    RowChange(Kind kind, Family family, byte[] key, byte[] value) {
        this.kind = kind;
        this.family = family;
        this.key = key;
        this.value = value;
    }

    Kind kind() {
        return kind;
    }

    Family family() {
        return family;
    }

    ByteBuffer key() {
        return ByteBuffer.wrap(key);
    }

    /** Takes the value of a later put of the same key. */
    void overwriteWith(RowChange later) {
        value = later.value;
    }

    void addTo(WriteBatch batch, RocksFiles files) throws RocksDBException {
        switch (kind) {
            case PUT -> batch.put(files.handle(family), key, value);
            case DELETE -> batch.delete(files.handle(family), key);
            case DELETE_RANGE -> batch.deleteRange(files.handle(family), key, value);
        }
    }
}
