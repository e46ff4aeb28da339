package io.thalweg.broker.net;

import io.thalweg.metadata.model.Generation;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/** A fence, and what it has observed. */
final class RecordingFence implements GenerationFence.Observer {
    final List<String> events = new CopyOnWriteArrayList<>();
    final GenerationFence fence;

    RecordingFence(@Nullable Generation own) {
        fence = new GenerationFence(new UUID(1, 1), own, this);
    }

    @Override
    public void onJoined(Generation generation) {
        events.add("joined " + generation.recoveries());
    }

    @Override
    public void onForeignResponse(Generation other) {
        events.add("response " + other.recoveries());
    }

    @Override
    public void onForeignCaller(Generation other, long clusterIndex) {
        events.add("foreign caller");
    }

    @Override
    public long clusterIndex() {
        return 0;
    }
}
