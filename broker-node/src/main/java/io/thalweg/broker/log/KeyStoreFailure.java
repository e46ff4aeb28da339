package io.thalweg.broker.log;

import org.jspecify.annotations.Nullable;

/** A {@link KeyStore} cannot be used. Unlike a {@link StorageFault}, this does not stop the broker. */
public final class KeyStoreFailure extends RuntimeException {

    private static final long serialVersionUID = 1;

    private final boolean damaged;

    public KeyStoreFailure(String message, boolean damaged, @Nullable Throwable cause) {
        super(message, cause);
        this.damaged = damaged;
    }

    /** Whether the files must be deleted. Otherwise it is enough to open the store again. */
    public boolean isDamaged() {
        return damaged;
    }
}
