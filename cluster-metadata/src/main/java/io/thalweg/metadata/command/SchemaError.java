package io.thalweg.metadata.command;

import java.util.Map;

/** The errors of the schema registry, with the codes of Confluent's REST API. */
public enum SchemaError {
    SUBJECT_NOT_FOUND(40401, RejectionReason.SCHEMA_NOT_FOUND),
    VERSION_NOT_FOUND(40402, RejectionReason.SCHEMA_NOT_FOUND),
    SCHEMA_NOT_FOUND(40403, RejectionReason.SCHEMA_NOT_FOUND),
    SUBJECT_SOFT_DELETED(40404, RejectionReason.SCHEMA_NOT_FOUND),
    SUBJECT_NOT_SOFT_DELETED(40405, RejectionReason.SCHEMA_CONFLICT),
    VERSION_SOFT_DELETED(40406, RejectionReason.SCHEMA_NOT_FOUND),
    VERSION_NOT_SOFT_DELETED(40407, RejectionReason.SCHEMA_CONFLICT),
    INCOMPATIBLE(409, RejectionReason.SCHEMA_INCOMPATIBLE),
    INVALID_SCHEMA(42201, RejectionReason.SCHEMA_INVALID),
    INVALID_VERSION(42202, RejectionReason.SCHEMA_INVALID),
    INVALID_COMPATIBILITY(42203, RejectionReason.SCHEMA_INVALID),
    INVALID_MODE(42204, RejectionReason.SCHEMA_INVALID),
    NOT_PERMITTED(42205, RejectionReason.SCHEMA_CONFLICT),
    REFERENCED(42206, RejectionReason.SCHEMA_CONFLICT),
    INVALID_SUBJECT(42208, RejectionReason.SCHEMA_INVALID);

    private final int code;
    private final RejectionReason reason;

    SchemaError(int code, RejectionReason reason) {
        this.code = code;
        this.reason = reason;
    }

    public CommandReply.Rejected rejection(String message) {
        return new CommandReply.Rejected(reason, message, Map.of("code", Integer.toString(code)));
    }
}
