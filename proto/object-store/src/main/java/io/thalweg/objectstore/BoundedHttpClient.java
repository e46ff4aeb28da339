package io.thalweg.objectstore;

import io.thalweg.stream.deadline.BoundedCall;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.SequenceInputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Enumeration;
import java.util.function.LongFunction;
import java.util.function.UnaryOperator;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;

/**
 * Gives each HTTP request a deadline, from name resolution to the last byte of the response. The timeout restarts after
 * each MiB, so a large object can cross a slow link. The SDK's own timeouts cannot end a blocked write to a TLS socket.
 *
 * <p>The timeout of an upload also grows with the bytes sent. Sockets, proxies and the server can buffer a whole
 * object, so a slow server that is making progress can be silent for as long as it needs to store it.
 *
 * <p>A consumer may be waiting for a ranged read, so its first attempt is given up after 2 s without progress. The
 * second has another connection and the full timeout, which a slow server needs.
 */
record BoundedHttpClient(SdkHttpClient delegate, Duration timeout) implements SdkHttpClient {
    private static final int RENEWAL_BYTES = 1 << 20;
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int SENT_MEBIBYTES_PER_TIMEOUT = 16;

    private static final Duration FIRST_READ_TIMEOUT = Duration.ofSeconds(2);
    private static final int FIRST_READ_RENEWAL_BYTES = 128 << 10;

    /** Below the read timeout of the socket. */
    private static final Duration MAX_UPLOAD_TIMEOUT = Duration.ofSeconds(75);

    /** Has no I/O exception as its cause, which the SDK would retry as often as a failure that takes no time. */
    static final class StalledException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    @Override
    public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
        if (request.httpRequest().firstMatchingHeader("Range").isEmpty()) {
            return prepare(request, timeout, RENEWAL_BYTES);
        }
        return new ExecutableHttpRequest() {
            private volatile ExecutableHttpRequest attempt =
                    prepare(request, FIRST_READ_TIMEOUT, FIRST_READ_RENEWAL_BYTES);

            @Override
            public HttpExecuteResponse call() throws IOException {
                try {
                    return attempt.call();
                } catch (StalledException e) {
                    attempt = prepare(request, timeout, RENEWAL_BYTES);
                    return attempt.call();
                }
            }

            @Override
            public void abort() {
                attempt.abort();
            }
        };
    }

    private ExecutableHttpRequest prepare(HttpExecuteRequest request, Duration limit, int renewalBytes) {
        var call = BoundedCall.withoutInterrupt(limit);
        UnaryOperator<InputStream> renewing = body -> new RenewingStream(body, call, renewalBytes, renewals -> limit);
        HttpExecuteRequest.Builder metered = HttpExecuteRequest.builder().request(request.httpRequest());
        request.contentStreamProvider()
                .ifPresent(body -> metered.contentStreamProvider(
                        () -> new RenewingStream(body.newStream(), call, RENEWAL_BYTES, this::uploadTimeout)));
        ExecutableHttpRequest prepared = delegate.prepareRequest(metered.build());
        return new ExecutableHttpRequest() {
            @Override
            public HttpExecuteResponse call() throws IOException {
                try {
                    return call.run(() -> buffered(prepared.call(), renewing), prepared::abort);
                } catch (BoundedCall.DeadlineException e) {
                    throw new StalledException();
                }
            }

            @Override
            public void abort() {
                prepared.abort();
            }
        };
    }

    private Duration uploadTimeout(long sentMebibytes) {
        Duration grown = timeout.plus(timeout.multipliedBy(sentMebibytes).dividedBy(SENT_MEBIBYTES_PER_TIMEOUT));
        return grown.compareTo(MAX_UPLOAD_TIMEOUT) < 0 ? grown : MAX_UPLOAD_TIMEOUT;
    }

    /** The returned body releases each chunk once it is read, so that the heap holds no further copy of the object. */
    @SuppressWarnings("JdkObsolete") // SequenceInputStream requires an Enumeration.
    private static HttpExecuteResponse buffered(HttpExecuteResponse response, UnaryOperator<InputStream> renewing)
            throws IOException {
        if (response.responseBody().isEmpty()) {
            return response;
        }
        var chunks = new ArrayDeque<InputStream>();
        try (var body = renewing.apply(response.responseBody().get())) {
            int length;
            do {
                byte[] chunk = new byte[CHUNK_BYTES];
                length = body.readNBytes(chunk, 0, CHUNK_BYTES);
                chunks.add(new ByteArrayInputStream(chunk, 0, length));
            } while (length == CHUNK_BYTES);
        }
        var content = new SequenceInputStream(new Enumeration<InputStream>() {
            @Override
            public boolean hasMoreElements() {
                return !chunks.isEmpty();
            }

            @Override
            public InputStream nextElement() {
                return chunks.remove();
            }
        });
        return HttpExecuteResponse.builder()
                .response(response.httpResponse())
                .responseBody(AbortableInputStream.create(content))
                .build();
    }

    @Override
    public void close() {
        delegate.close();
    }

    /** Renews the deadline after each fixed amount, and ends an abandoned transfer that resumes. */
    private static final class RenewingStream extends FilterInputStream {
        private final BoundedCall call;
        private final LongFunction<Duration> timeoutAfterRenewals;
        private final int renewalBytes;
        private int bytesSinceRenewal;
        private long renewals;

        RenewingStream(
                InputStream in, BoundedCall call, int renewalBytes, LongFunction<Duration> timeoutAfterRenewals) {
            super(in);
            this.call = call;
            this.renewalBytes = renewalBytes;
            this.timeoutAfterRenewals = timeoutAfterRenewals;
        }

        @Override
        public int read(byte[] buffer, int offset, int length) throws IOException {
            if (call.isAbandoned()) {
                throw new InterruptedIOException();
            }
            int count = in.read(buffer, offset, length);
            bytesSinceRenewal += Math.max(count, 0);
            if (bytesSinceRenewal >= renewalBytes) {
                bytesSinceRenewal = 0;
                call.renew(timeoutAfterRenewals.apply(++renewals));
            }
            return count;
        }
    }
}
