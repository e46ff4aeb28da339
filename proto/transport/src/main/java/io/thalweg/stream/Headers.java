package io.thalweg.stream;

import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.thalweg.proto.v1.StreamHeader;
import java.util.ArrayList;
import java.util.List;

/** Metadata of gRPC as a direct stream carries it. */
final class Headers {
    private Headers() {}

    static List<StreamHeader> encode(Metadata metadata) {
        List<StreamHeader> headers = new ArrayList<>();
        for (String name : metadata.keys()) {
            if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                Iterable<byte[]> values = metadata.getAll(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER));
                if (values != null) {
                    values.forEach(value -> headers.add(header(name, ByteString.copyFrom(value))));
                }
            } else {
                Iterable<String> values = metadata.getAll(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
                if (values != null) {
                    values.forEach(value -> headers.add(header(name, ByteString.copyFromUtf8(value))));
                }
            }
        }
        return headers;
    }

    private static StreamHeader header(String name, ByteString value) {
        return StreamHeader.newBuilder().setName(name).setValue(value).build();
    }

    /** @throws IllegalArgumentException if gRPC knows no such names */
    static Metadata decode(List<StreamHeader> headers) {
        Metadata metadata = new Metadata();
        for (StreamHeader header : headers) {
            String name = header.getName();
            if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
                metadata.put(
                        Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER),
                        header.getValue().toByteArray());
            } else {
                metadata.put(
                        Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER),
                        header.getValue().toStringUtf8());
            }
        }
        return metadata;
    }
}
