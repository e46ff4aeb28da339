package io.thalweg.broker.rpc.rest;

import com.google.protobuf.ByteString;

/** An HTTP status and a body. */
public record RestResponse(int status, ByteString body) {
    public static final String CONTENT_TYPE = "application/vnd.schemaregistry.v1+json";
}
