package io.thalweg.compatibility.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.apache.kafka.common.message.RequestHeaderData;
import org.apache.kafka.common.message.ResponseHeaderData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestUtils;

/** A socket that speaks the Kafka protocol, with one request in flight. */
final class Connection implements AutoCloseable {
    private static final int TIMEOUT_MILLIS = 60_000;

    private final Socket socket;
    private int correlationId;

    Connection(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
    }

    /** Sends a request that must have a response. */
    <R extends ApiMessage> R call(ApiMessage request, int version, Class<R> responseType) {
        send(request, version);
        return responseType.cast(receive(ApiKeys.forId(request.apiKey()), version)
                .orElseThrow(() -> new AssertionError("the server closed the connection after " + request)));
    }

    void send(ApiMessage request, int version) {
        RequestHeaderData header = new RequestHeaderData()
                .setRequestApiKey(request.apiKey())
                .setRequestApiVersion((short) version)
                .setCorrelationId(++correlationId)
                .setClientId("differential");
        short headerVersion = ApiKeys.forId(request.apiKey()).requestHeaderVersion((short) version);
        ByteBuffer bytes = RequestUtils.serialize(header, headerVersion, request, (short) version);
        ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + bytes.remaining());
        try {
            socket.getOutputStream()
                    .write(frame.putInt(bytes.remaining()).put(bytes).array());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the response to the last request, or nothing if the server closed the connection. */
    Optional<ApiMessage> receive(ApiKeys api, int version) {
        ByteBufferAccessor frame;
        try {
            DataInputStream in = new DataInputStream(socket.getInputStream());
            frame = new ByteBufferAccessor(ByteBuffer.wrap(in.readNBytes(in.readInt())));
        } catch (EOFException | SocketException | SSLException closed) {
            return Optional.empty();
        } catch (IOException e) {
            throw new UncheckedIOException("no response to " + api.name + " v" + version + " on " + socket, e);
        }
        var header = new ResponseHeaderData(frame, api.responseHeaderVersion((short) version));
        assertThat(header.correlationId()).isEqualTo(correlationId);
        ApiMessage response = api.messageType.newResponse();
        response.read(frame, (short) version);
        assertThat(frame.remaining()).as("bytes after %s", response).isZero();
        return Optional.of(response);
    }

    @Override
    public void close() {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
