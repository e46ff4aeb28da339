package io.thalweg.stream.tls;

import java.io.IOException;

/** A certificate or key cannot be used. The message has the cause and the remedy, and never a part of a key. */
public final class TlsFileException extends IOException {
    private static final long serialVersionUID = 1;

    private final String why;
    private final String remedy;

    /** Both are whole sentences. */
    public TlsFileException(String why, String remedy) {
        super(why + " " + remedy);
        this.why = why;
        this.remedy = remedy;
    }

    /** What is wrong. */
    public String why() {
        return why;
    }

    /** What to do about it. */
    public String remedy() {
        return remedy;
    }
}
