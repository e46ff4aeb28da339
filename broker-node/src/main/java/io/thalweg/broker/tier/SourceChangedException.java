package io.thalweg.broker.tier;

/** The log lost batches while they were being uploaded, for example to a trim. The upload must be abandoned. */
public final class SourceChangedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    public SourceChangedException(long offset) {
        super("The log changed at offset " + offset + " during an upload.");
    }
}
