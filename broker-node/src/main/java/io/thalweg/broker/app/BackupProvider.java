package io.thalweg.broker.app;

import io.thalweg.broker.config.TlsPaths;
import io.thalweg.broker.tier.BackupWriter;
import io.thalweg.metadata.model.Endpoint;
import java.time.Duration;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The service with which a broker opens the continuous backup's writer. */
public interface BackupProvider {

    /** Blocks. */
    BackupWriter open(Site site, BackupWriter.Term term);

    /**
     * What the writer knows of its broker.
     *
     * @param peer the broker's peer port
     * @param clientId contains the secret of the term
     * @param tls the files with which the broker calls its peers; null for plaintext
     * @param earliestMillis the earliest that the wall clock time can be
     */
    record Site(
            Endpoint peer,
            Supplier<String> clientId,
            @Nullable TlsPaths tls,
            long undoMillis,
            @Nullable Duration eraseAfter,
            LongSupplier earliestMillis) {}
}
