package io.thalweg.broker.log.testing;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.RecordBatch;
import io.thalweg.broker.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;

/** The files of a {@link MemoryLogStore}. */
public record SliceFiles(LogSlice slice, Runnable onClose) implements BatchFiles {
    @Override
    public long nextOffset() {
        return slice.nextOffset();
    }

    @Override
    public int records() {
        return RecordBatches.countRecords(slice.batches());
    }

    @Override
    public int bytes() {
        return slice.batches().remaining();
    }

    @Override
    public List<ByteBuffer> headers() {
        List<ByteBuffer> headers = new ArrayList<>();
        for (RecordBatch batch : RecordBatches.of(slice.batches())) {
            headers.add(batch.bytes().slice().limit(RecordBatch.HEADER_BYTES));
        }
        return headers;
    }

    @Override
    public int transferTo(int from, int to, WritableByteChannel socket) throws IOException {
        return socket.write(slice.batches().slice().position(from).limit(to));
    }

    @Override
    public void read(int from, int to, ByteBuffer target) {
        target.put(slice.batches().slice().position(from).limit(to));
    }

    @Override
    public void close() {
        onClose.run();
    }
}
