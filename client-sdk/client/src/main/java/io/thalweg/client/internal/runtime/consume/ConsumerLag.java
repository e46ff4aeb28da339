package io.thalweg.client.internal.runtime.consume;

import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Backlog;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.Isolation;
import io.thalweg.client.api.consumer.OffsetReset;
import io.thalweg.client.internal.routing.TopicRoute;
import io.thalweg.client.internal.runtime.cluster.ClientCore;
import io.thalweg.client.internal.runtime.group.GroupOffsets;
import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks leaders how many records lie behind the cursors. A difference of offsets would not do: control records take
 * offsets too, and a consumer that has stopped polling hears of no high watermark. Thread-safe.
 */
final class ConsumerLag {
    private final ClientCore core;
    private final @Nullable OffsetReset reset;
    private final Isolation isolation;
    private final @Nullable GroupOffsets group;

    ConsumerLag(ClientCore core, @Nullable OffsetReset reset, Isolation isolation, @Nullable GroupOffsets group) {
        this.core = core;
        this.reset = reset;
        this.isolation = isolation;
        this.group = group;
    }

    CompletableFuture<Map<TopicPartition, Long>> of(Collection<Cursor> cursors) {
        Map<TopicPartition, Long> lags = new ConcurrentSkipListMap<>();
        return CompletableFuture.allOf(cursors.stream()
                        .map(cursor -> of(cursor).thenAccept(lag -> lags.put(cursor.partition(), lag)))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> Collections.unmodifiableMap(lags));
    }

    CompletableFuture<Long> of(Cursor cursor) {
        TopicPartition partition = cursor.partition();
        return position(cursor)
                .thenCompose(from -> core.onLeader(
                        partition,
                        leader -> core.network().reads().listOffset(leader, null, partition, from, isolation)))
                .thenApply(Backlog::records);
    }

    /** Where the next poll goes on, also if no poll has found that out yet. */
    private CompletableFuture<Position> position(Cursor cursor) {
        long published = cursor.published();
        StartAt start = cursor.start();
        if (published >= 0) {
            return CompletableFuture.completedFuture(
                    isRecreated(cursor) ? Position.earliest() : Position.offset(published));
        }
        if (start instanceof StartAt.Asked asked) {
            return CompletableFuture.completedFuture(asked.position());
        }
        if (start instanceof StartAt.Offset at) {
            return CompletableFuture.completedFuture(Position.offset(at.offset()));
        }
        Position fallback = reset == OffsetReset.LATEST ? Position.latest() : Position.earliest();
        Position uncommitted = start instanceof StartAt.Rewound rewound
                ? Position.offset(rewound.origin().offset())
                : fallback;
        if (group == null) {
            return CompletableFuture.completedFuture(fallback);
        }
        return group.committed(Set.of(cursor.partition())).thenApply(offsets -> {
            CommittedOffset committed = offsets.get(cursor.partition());
            return committed == null ? uncommitted : Position.offset(committed.offset());
        });
    }

    private boolean isRecreated(Cursor cursor) {
        UUID read = cursor.topicId();
        TopicRoute now = core.watch().view().topic(cursor.partition().topic());
        return read != null && now != null && !now.id().equals(read);
    }
}
