package io.thalweg.broker.runtime.keys;

import io.thalweg.broker.log.KeyStore;
import io.thalweg.broker.log.KeyStoreFailure;

/** The place of a broker's {@link KeyStore}. Both methods may throw {@link KeyStoreFailure}. */
public interface KeyStoreFiles {
    /** Opens the store, or creates it. */
    KeyStore open();

    /** Deletes the closed store, if there is one. */
    void delete();
}
