package io.thalweg.client.api;

/** The error code of a failure. Errors that a broker reports have the same names as in the wire protocol. */
public enum ErrorReason {
    INVALID_REQUEST(Kind.REJECTED, "correct the request as the message says"),
    TOPIC_NOT_FOUND(Kind.REJECTED, "create the topic, or check its name"),
    PARTITION_OUT_OF_RANGE(Kind.REJECTED, "use a partition below the topic's partition count"),
    NOT_LEADER(Kind.RETRIABLE, "retry; the leader of the partition is changing"),
    STALE_LEADER_EPOCH(Kind.RETRIABLE, "retry; the leader of the partition has changed"),
    NOT_ENOUGH_REPLICAS(Kind.RETRIABLE, "restart the brokers with replicas, or lower the topic's min.insync.replicas"),
    RECORD_TOO_LARGE(Kind.REJECTED, "send a smaller record, or raise max.message.bytes of the topic"),
    CORRUPT_BATCH(Kind.DATA, "check the memory and network of both hosts; data was corrupted in transit or on disk"),
    OFFSET_OUT_OF_RANGE(Kind.REJECTED, "seek to an offset that exists, or set a reset policy on the consumer"),
    OFFSET_NOT_YET_AVAILABLE(Kind.RETRIABLE, "retry; the leader has not committed that offset yet"),
    OUT_OF_ORDER_SEQUENCE(
            Kind.FATAL, "close the producer and build a new one; check whether its earlier records were stored"),
    PRODUCER_FENCED(Kind.FATAL, "close this producer; a newer one with the same id is active"),
    LOG_END_MISMATCH(Kind.REJECTED, "read the newer records, then decide again"),
    OVERLOADED(Kind.RETRIABLE, "slow down, or add brokers"),
    TOPIC_EXISTS(Kind.REJECTED, "use the existing topic, or choose another name"),
    INVALID_NAME(Kind.REJECTED, "use 1 to 249 letters, digits, dots, underscores and dashes"),
    INVALID_CONFIG(Kind.REJECTED, "correct the setting that the message names"),
    NOT_ENOUGH_BROKERS(Kind.REJECTED, "ask for fewer replicas, or start more brokers"),
    BROKER_NOT_FOUND(Kind.REJECTED, "check the broker id; the cluster description lists those that exist"),
    GROUP_NOT_FOUND(Kind.REJECTED, "check the name of the group"),
    GROUP_NOT_EMPTY(Kind.REJECTED, "stop the members of the group first"),
    NOT_COORDINATOR(Kind.RETRIABLE, "retry; the coordinator of the group is moving"),
    UNKNOWN_MEMBER(Kind.REJECTED, "poll again to rejoin the group; records since the last commit are delivered again"),
    FENCED_MEMBER(Kind.REJECTED, "poll again; the partition now belongs to another member, which processes it again"),
    WRONG_CLUSTER(Kind.FATAL, "check the bootstrap addresses; they belong to another cluster"),
    STALE_VERSION(Kind.RETRIABLE, "retry; it was modified concurrently"),
    BROKER_ID_IN_USE(Kind.REJECTED, "give each broker its own id and data directory"),
    INTERNAL_TOPIC(Kind.REJECTED, "use another topic; only brokers may modify internal topics"),
    STALE_BROKER_EPOCH(Kind.RETRIABLE, "retry; the broker is restarting"),
    WOULD_LOSE_DATA(Kind.REJECTED, "bring other replicas or voters back first"),
    RECOVERY_NOT_NEEDED(Kind.REJECTED, "no action is needed: the partition has a leader"),
    BROKER_NOT_USABLE(Kind.REJECTED, "choose another broker, start this one, or undrain it"),
    BROKER_IN_USE(Kind.REJECTED, "drain it and move its replicas away first; a voter leaves the quorum first"),
    BROKER_REMOVED(Kind.FATAL, "to add the broker again, start it with an empty data directory"),
    ANOTHER_BROKER_STOPS(Kind.RETRIABLE, "retry; brokers stop one after the other"),
    FEATURE_LEVEL_UNSUPPORTED(Kind.REJECTED, "upgrade the brokers that do not support the level"),
    REASSIGNMENT_IN_PROGRESS(Kind.REJECTED, "wait for the reassignment to complete, or cancel it"),
    DISK_FULL(
            Kind.RETRIABLE,
            "free disk space on the broker, or lower retention (with tiering, check the uploads instead)"),
    LEASE_EXPIRED(
            Kind.RETRIABLE,
            "retry, or use acks all; the leader cannot reach the metadata voters: restore them or the network"),
    BROKER_NOT_READY(Kind.RETRIABLE, "retry; the broker is starting or stopping"),
    NOT_METADATA_LEADER(Kind.RETRIABLE, "retry; the metadata leader is changing"),
    NO_METADATA_QUORUM(Kind.RETRIABLE, "bring a majority of the metadata voters back"),
    VOTER_CHANGE_IN_PROGRESS(Kind.REJECTED, "wait for the other voter change to complete"),
    WOULD_LOSE_QUORUM(Kind.REJECTED, "restart the voters that are down, or add another voter first"),
    VOTER_UNREACHABLE(Kind.REJECTED, "check that the broker runs and that the voters reach its peer and Raft ports"),
    ALREADY_VOTER(Kind.REJECTED, "no action is needed; list the voters"),
    NOT_A_VOTER(Kind.REJECTED, "check the broker id; list the voters"),
    TIMED_OUT(Kind.RETRIABLE, "check that the brokers are alive and not overloaded, or allow more time", true),
    LEADERSHIP_LOST(Kind.RETRIABLE, "check whether the records were stored before sending them again", true),
    INTERNAL(Kind.FATAL, "check the broker's log for the cause, and report it", true),

    /** No broker could be reached. If a TCP connection was established, the detail {@code cause} says why. */
    UNREACHABLE(Kind.RETRIABLE, "check the addresses, that the brokers are running, and any firewalls"),
    /** The response was lost, or a retry was rejected although an earlier attempt may have stored the record. */
    CONNECTION_LOST(Kind.RETRIABLE, "check whether the records were stored before sending them again", true),
    /** The producer's buffer memory is exhausted. */
    BUFFER_FULL(Kind.RETRIABLE, "send more slowly, raise bufferMemory, or let send block with BufferFull.block"),
    /** The delivery timeout expired before the record could be stored. */
    DELIVERY_EXPIRED(Kind.RETRIABLE, "check that the brokers are alive and not overloaded, or raise deliveryTimeout"),
    /** An earlier batch of the partition failed with an unknown outcome, so later sequences cannot be sent safely. */
    SEQUENCE_BROKEN(
            Kind.FATAL, "check which records were stored; the producer continues with a new id if that is safe"),
    /** The client, producer or consumer was closed. For a request already sent, check {@code outcomeUnknown()}. */
    CLOSED(Kind.FATAL, "use an open client"),
    /** A serializer failed, or a header has no value. */
    SERIALIZATION(Kind.DATA, "check the serializer and the value"),
    /** A deserializer failed. The details are {@code topic}, {@code partition} and {@code offset}. */
    DESERIALIZATION(Kind.DATA, "handle the record, then skip it with consumer.skip(exception)"),
    /** The broker reported a reason that this version of the library does not know. */
    UNKNOWN(Kind.FATAL, "update the client library", true),

    UNAUTHENTICATED(Kind.FATAL, "give the client a valid credential: a token, a password or a certificate"),
    FORBIDDEN(Kind.REJECTED, "ask a super user for an ACL that allows it"),
    BROKER_NOT_SECURED(Kind.REJECTED, "restart all brokers with each tls.mode in turn, up to required"),
    USER_NOT_FOUND(Kind.REJECTED, "create the user, or check its name"),
    USER_EXISTS(Kind.REJECTED, "change the existing user, or choose another name"),
    ACCESS_LIMIT_REACHED(Kind.REJECTED, "remove unused users, tokens, ACLs or quotas"),
    /** TLS between the client and the broker failed. The detail {@code cause} gives the reason. */
    TLS_FAILED(Kind.FATAL, "correct the TLS settings or the certificate that the message names"),
    /** A listener stopped without committing the record at {@code topic}, {@code partition} and {@code offset}. */
    HANDLER_FAILED(Kind.FATAL, "fix the cause or set a dead-letter topic, then restart the listener"),

    /** The transaction had no effect. The producer can run the next one. */
    TRANSACTION_ABORTED(Kind.RETRIABLE, "run the transaction again; if it timed out, shorten it or raise its timeout"),
    INVALID_TRANSACTION_STATE(Kind.REJECTED, "begin a new transaction"),
    TRANSACTION_NOT_FOUND(Kind.REJECTED, "check the transactional id; ids expire when they are not used"),
    TRANSACTION_LIMIT_REACHED(Kind.REJECTED, "stay within the limit that the message names"),

    /** The lock on a record of a queue ended before the record was acknowledged. */
    LOCK_LOST(Kind.REJECTED, "discard the work, as the record is delivered again; renew locks or make them longer"),
    WRONG_GROUP_TYPE(Kind.REJECTED, "use another group name; a group is a consumer group or a queue, never both"),

    /** Only for requests in which the broker chooses the partitions. This client chooses them itself. */
    PARTIALLY_STORED(Kind.REJECTED, "check which records were stored before sending them again", true),
    SCHEMA_NOT_FOUND(Kind.REJECTED, "check the subject, version or id, or register the schema"),
    SCHEMA_INVALID(Kind.REJECTED, "correct the schema or the request as the message says"),
    SCHEMA_INCOMPATIBLE(Kind.REJECTED, "change the field that the message names, or the subject's compatibility level"),
    SCHEMA_CONFLICT(Kind.REJECTED, "check the subject's mode, versions and references, as the message says"),
    /** A serde could not get a schema or its id. The record is not at fault, and listeners wait. */
    REGISTRY_UNAVAILABLE(Kind.RETRIABLE, "retry; check the metadata quorum, and that the user may read the subject"),
    /** The thread was interrupted, and still is. The client, producer or consumer remains usable. */
    INTERRUPTED(Kind.FATAL, "end the task; to continue instead, clear the flag with Thread.interrupted()"),

    KEY_CONFLICT(Kind.REJECTED, "read the key again, then decide whether to append"),
    KEY_INDEX_BUILDING(Kind.RETRIABLE, "retry later; the health of the cluster shows the progress of the index"),
    KEY_INDEX_UNUSABLE(Kind.REJECTED, "set key.index=true on the topic, or follow the remedy in the message"),

    UNDO_NOT_FOUND(Kind.REJECTED, "list the changes that can still be undone"),

    PARTITIONS_CHANGED(Kind.REJECTED, "send the records again; the topic has grown, and their keys have moved");

    /** The category of a failure. Each category has its own exception class. */
    public enum Kind {
        RETRIABLE,
        REJECTED,
        DATA,
        FATAL
    }

    private final Kind kind;
    private final String remedy;
    private final boolean outcomeUnknown;

    ErrorReason(Kind kind, String remedy) {
        this(kind, remedy, false);
    }

    ErrorReason(Kind kind, String remedy, boolean outcomeUnknown) {
        this.kind = kind;
        this.remedy = remedy;
        this.outcomeUnknown = outcomeUnknown;
    }

    public Kind kind() {
        return kind;
    }

    /** Returns advice on how to resolve the failure. */
    public String remedy() {
        return remedy;
    }

    /** Returns true if a request that fails for this reason may nevertheless have taken effect. */
    public boolean outcomeUnknown() {
        return outcomeUnknown;
    }
}
