package io.thalweg.broker.runtime.tier;

import io.thalweg.broker.runtime.link.MetadataLink;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.model.PartitionUid;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * What a {@link TierPass} uses.
 *
 * @param executor runs every task that uses the bucket
 * @param random thread-safe
 * @param abandoned is told when a partition may have unreferenced objects whose version the root has reached
 * @param owned whether this cluster is known to own the tier; no job starts otherwise
 */
public record TierPorts(
        TierStore store,
        Executor executor,
        MetadataLink metadata,
        LongSupplier random,
        Consumer<PartitionUid> abandoned,
        BooleanSupplier owned) {}
