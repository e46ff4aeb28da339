package io.thalweg.broker.log.testing;

import io.thalweg.broker.log.BatchFiles;
import io.thalweg.broker.log.LogSlice;
import io.thalweg.broker.record.RecordBatches;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** The files of a {@link MemoryLogStore}. */
record SliceFiles(LogSlice slice, Runnable onClose) implements BatchFiles {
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
    public int transferTo(int position, WritableByteChannel socket) throws IOException {
        return socket.write(slice.batches().slice().position(position));
    }

    @Override
    public void read(int position, ByteBuffer target) {
        target.put(slice.batches().slice().position(position));
    }

    @Override
    public void close() {
        onClose.run();
    }
}
