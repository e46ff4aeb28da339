package io.thalweg.cli.sso;

import com.nimbusds.oauth2.sdk.ErrorObject;
import com.nimbusds.oauth2.sdk.http.HTTPRequest;
import com.nimbusds.oauth2.sdk.http.HTTPResponse;
import com.nimbusds.oauth2.sdk.util.tls.TLSUtils;
import io.thalweg.stream.deadline.BoundedCall;
import io.thalweg.stream.tls.Pem;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;

/** Sends the library's requests. Its own transport has no deadline or size limit, and follows redirects. */
final class ProviderHttp {
    static final int MAX_RESPONSE_BYTES = 256 << 10;
    private static final int TOO_MANY_REQUESTS = 429;

    private final SsoClient client;
    private final Duration timeout;

    ProviderHttp(SsoClient client, Duration timeout) {
        this.client = client;
        this.timeout = timeout;
    }

    /**
     * Sends a request whose code or token must not be used twice. The JDK guarantees that only in streaming mode, in
     * which it discards the body of a 401. The request is then repeated for the explanation. If the provider used up
     * the grant before it refused the client, its second error is only a consequence, and the first one counts.
     */
    HTTPResponse send(HTTPRequest request) {
        HTTPResponse response = send(request, true);
        if (response.getStatusCode() != HTTPResponse.SC_UNAUTHORIZED) {
            return response;
        }
        HTTPResponse repeated = send(request, false);
        return repeated.indicatesSuccess() || repeated.getStatusCode() == HTTPResponse.SC_UNAUTHORIZED
                ? repeated
                : response;
    }

    /** Sends a request that the JDK may repeat after a broken connection. */
    HTTPResponse sendRepeatable(HTTPRequest request) {
        return send(request, false);
    }

    private HTTPResponse send(HTTPRequest request, boolean once) {
        try {
            var connection = (HttpURLConnection) request.getURL().openConnection();
            if (client.caFile() != null && connection instanceof HttpsURLConnection tls) {
                tls.setSSLSocketFactory(trusting(client.caFile()));
            }
            return new BoundedCall(timeout).run(() -> exchange(request, connection, once), connection::disconnect);
        } catch (IOException e) {
            String why = SsoFailures.printable(e.getClass().getSimpleName() + ": " + e.getMessage());
            if (e.getCause() instanceof CertificateException) {
                throw SsoFailures.misconfigured(
                        "the certificate of the identity provider " + client.issuer() + " is not trusted: " + why,
                        "specify its CA with --sso-ca for `thalweg login`, or with sso.ca for the console");
            }
            throw SsoFailures.unavailable(client.issuer(), why);
        }
    }

    private HTTPResponse exchange(HTTPRequest request, HttpURLConnection connection, boolean once) throws IOException {
        try {
            connection.setConnectTimeout((int) timeout.toMillis());
            connection.setReadTimeout((int) timeout.toMillis());
            connection.setInstanceFollowRedirects(false);
            connection.setRequestProperty("Accept", "application/json");
            connection.setRequestProperty("Connection", "close");
            request.getHeaderMap().forEach((name, values) -> connection.setRequestProperty(name, values.get(0)));
            if (request.getMethod() == HTTPRequest.Method.POST) {
                byte[] form = request.getBody().getBytes(StandardCharsets.UTF_8);
                connection.setDoOutput(true);
                if (once) {
                    // Otherwise the JDK silently repeats a failed POST, and a provider revokes a grant that is reused.
                    connection.setFixedLengthStreamingMode(form.length);
                }
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(form);
                }
            }
            return response(connection);
        } finally {
            connection.disconnect();
        }
    }

    private HTTPResponse response(HttpURLConnection connection) throws IOException {
        int status = connection.getResponseCode();
        boolean unavailable = status >= HttpURLConnection.HTTP_INTERNAL_ERROR || status == TOO_MANY_REQUESTS;
        InputStream in =
                status < HttpURLConnection.HTTP_BAD_REQUEST ? connection.getInputStream() : connection.getErrorStream();
        var body = new ByteArrayOutputStream();
        byte[] buffer = new byte[8 << 10];
        // The deadline interrupts this thread. A disconnect alone would wait for a body that arrives byte by byte.
        for (int count = in == null ? -1 : in.read(buffer); in != null && count >= 0; count = in.read(buffer)) {
            body.write(buffer, 0, count);
            if (body.size() > MAX_RESPONSE_BYTES || Thread.currentThread().isInterrupted()) {
                throw unavailable
                        ? SsoFailures.unavailable(client.issuer(), "HTTP status " + status)
                        : SsoFailures.misconfigured("a response of " + client.issuer() + " is larger than 256 KiB");
            }
        }
        var response = new HTTPResponse(status);
        response.setHeader("Content-Type", "application/json");
        response.setHeader("Date", connection.getHeaderField("Date"));
        response.setBody(body.toString(StandardCharsets.UTF_8));
        if (unavailable) {
            // Only a plain error code is quoted, because a description may repeat a token.
            String code = Objects.toString(ErrorObject.parse(response).getCode(), "");
            throw SsoFailures.unavailable(
                    client.issuer(), "HTTP status " + status + (code.matches("[a-z_]{1,27}") ? " (" + code + ")" : ""));
        }
        return response;
    }

    private static SSLSocketFactory trusting(Path caFile) {
        try {
            KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
            store.load(null, null);
            for (X509Certificate ca : Pem.certificates(caFile)) {
                store.setCertificateEntry("ca-" + store.size(), ca);
            }
            return TLSUtils.createSSLSocketFactory(store);
        } catch (IOException | GeneralSecurityException e) {
            throw SsoFailures.misconfigured(
                    "cannot use the CA file of the identity provider: " + e.getMessage(),
                    "specify a file with PEM certificates");
        }
    }
}
