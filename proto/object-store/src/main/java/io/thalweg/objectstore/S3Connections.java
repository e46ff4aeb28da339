package io.thalweg.objectstore;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.time.Duration;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * Opens the connections to one S3 server. The SDK turns redirects off.
 *
 * @param proxy null for the JVM's proxy settings
 */
record S3Connections(@Nullable HttpProxy proxy, AbortableTlsSockets sockets) {
    static final S3Connections DEFAULT = new S3Connections(null, AbortableTlsSockets.trusting(null));

    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);

    /** Only ends the read of a request that {@link BoundedHttpClient} has abandoned. */
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(90);

    HttpURLConnection open(URI uri) {
        try {
            var connection = proxy == null ? (HttpURLConnection) uri.toURL().openConnection() : proxy.open(uri);
            connection.setConnectTimeout((int) CONNECT_TIMEOUT.toMillis());
            connection.setReadTimeout((int) READ_TIMEOUT.toMillis());
            if (connection instanceof HttpsURLConnection secure) {
                secure.setSSLSocketFactory(sockets);
            }
            return connection;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
