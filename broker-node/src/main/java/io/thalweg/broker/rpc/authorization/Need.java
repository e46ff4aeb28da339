package io.thalweg.broker.rpc.authorization;

/** What a method needs of its caller. */
enum Need {
    NOTHING,

    /** A valid credential. */
    USER,

    /** A valid credential, and rights that a {@link MethodRule} finds in the request before the handler sees it. */
    RIGHTS_OF_REQUEST,

    /** A valid credential, and rights that the handler asks {@link Caller} for. If it does not, it cannot answer. */
    RIGHTS_IN_HANDLER,

    /** A super user, in every access mode. */
    SUPER_USER,

    /** A broker, which no caller of the client port is. */
    BROKER;

    /** Whether letting the call in is not all the check that it needs. */
    boolean isCheckedInCall() {
        return this == RIGHTS_OF_REQUEST || this == RIGHTS_IN_HANDLER || this == SUPER_USER;
    }
}
