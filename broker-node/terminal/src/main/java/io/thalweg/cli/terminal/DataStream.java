package io.thalweg.cli.terminal;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.Pipe;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/**
 * Standard output for data. Remembers why writing failed, also where a {@code PrintStream} between says nothing, and
 * tells whether the reader of a pipe has gone. Not thread-safe.
 */
public final class DataStream extends OutputStream {
    /** A file that is always there on Linux and is never empty. */
    private static final Path ANY_FILE = Path.of("/proc/self/exe");

    private final OutputStream stream;
    private final @Nullable FileChannel channel;
    private @Nullable IOException failure;

    private DataStream(OutputStream stream, @Nullable FileChannel channel) {
        this.stream = stream;
        this.channel = channel;
    }

    static DataStream ofProcess() {
        var out = new FileOutputStream(FileDescriptor.out);
        return new DataStream(out, out.getChannel());
    }

    static DataStream of(OutputStream stream) {
        return new DataStream(stream, null);
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws IOException {
        try {
            stream.write(bytes, from, length);
        } catch (IOException e) {
            failure = e;
            throw e;
        }
    }

    @Override
    public void flush() throws IOException {
        stream.flush();
    }

    /** Why the last failed write failed, or null. */
    public @Nullable IOException failure() {
        return failure;
    }

    /**
     * Whether nobody reads on, as after {@code head} had enough. Noticed at once on Linux, elsewhere when a write has
     * failed.
     */
    public boolean readerGone() {
        if (failure == null) {
            probe();
        }
        return failure != null && isBrokenPipe(failure);
    }

    /**
     * Sends the nothing behind the end of a file: unlike a write of no bytes, that fails on a pipe without a reader,
     * and it writes nothing to one that has a reader.
     */
    private void probe() {
        if (channel == null || !Files.exists(ANY_FILE)) {
            return;
        }
        try (FileChannel source = FileChannel.open(ANY_FILE, StandardOpenOption.READ)) {
            source.transferTo(source.size(), 1, channel);
        } catch (IOException e) {
            // Any other failure is one of the question, not of the output.
            failure = isBrokenPipe(e) ? e : null;
        }
    }

    /** The system says it in the user's language, so ask it for its words. */
    private static boolean isBrokenPipe(IOException thrown) {
        try {
            Pipe pipe = Pipe.open();
            pipe.source().close();
            try (Pipe.SinkChannel sink = pipe.sink()) {
                sink.write(ByteBuffer.allocate(1));
                return false;
            } catch (IOException brokenPipe) {
                return String.valueOf(brokenPipe.getMessage()).equals(thrown.getMessage());
            }
        } catch (IOException e) {
            return false;
        }
    }
}
