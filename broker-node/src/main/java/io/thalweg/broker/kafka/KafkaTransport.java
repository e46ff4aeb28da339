package io.thalweg.broker.kafka;

import java.net.SocketAddress;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** The socket under a {@link KafkaConnection}. For its event loop, unless a method says otherwise. */
public interface KafkaTransport {

    SocketAddress remoteAddress();

    /** The listener that accepted the connection; from any thread. */
    KafkaListener listener();

    /** Null without TLS. */
    @Nullable
    SSLSession tlsSession();

    /** Runs the task on the event loop, later; from any thread. */
    void execute(Runnable task);

    /** Runs {@code done} when the frame is sent, or never will be. */
    void send(ResponseFrame frame, Runnable done);

    /** How many more bytes the unsent answers of all connections may hold; from any thread. */
    long roomForAnswers();

    /** Counts an answer that is made and not yet given to {@link #send}; 0 ends that. From any thread. */
    void holdAnswer(long bytes);

    /** Counts the heap of a parsed request until the returned action runs, on any thread. */
    Runnable holdRequest(long bytes);

    /** The connection may take requests again. */
    void resumeReading();

    /** Closes the socket behind what was sent. */
    void close();

    /**
     * Ends the output, and drops the input until the client closes. A closed socket would answer a further request with
     * a reset, on which a producer discards the responses that it has yet to read, and repeats their requests.
     */
    void closeAfterClient();
}
