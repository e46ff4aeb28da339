package io.thalweg.broker.rpc.fetch;

import static io.thalweg.broker.rpc.fetch.FetchStreamTest.nothing;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.rpc.LeaderHints;
import io.thalweg.broker.rpc.RequestListener;
import io.thalweg.broker.rpc.ScriptedClient;
import io.thalweg.broker.rpc.authorization.ScriptedAccess;
import io.thalweg.broker.runtime.access.Outcome;
import io.thalweg.broker.runtime.access.PartitionAccess;
import io.thalweg.broker.runtime.access.Refusal;
import io.thalweg.broker.runtime.access.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import org.junit.jupiter.api.Test;

/** Streams whose batches are all uncached. */
final class FetchStreamTurnsTest {
    private final List<Object> readers = new ArrayList<>();
    private final ScriptedAccess access = new ScriptedAccess(FetchStreamTest.image());
    private final FetchParts parts = new FetchParts(
            access.view,
            FetchStreamTest.port(PartitionAccess.class, (proxy, method, arguments) -> switch (method.getName()) {
                case "onCommitted" -> (Subscription) () -> {};
                case "localStart" -> OptionalLong.empty();
                case "read" ->
                    new Outcome.Refused<>(new Refusal.Loading(new CompletableFuture<>(), false, readers::add));
                default -> null;
            }),
            new LeaderHints(access.view, "client"),
            nothing(RequestListener.class),
            Runnable::run,
            Runnable::run,
            new WatchedPool().payloads(),
            nothing(ScheduledExecutorService.class));

    @Test
    void shouldWaitForTheDiskAsOneReaderForEachStream() {
        for (int count = 0; count < 2; count++) {
            FetchStream stream = new FetchStream(
                    new ScriptedClient<>(),
                    parts,
                    new PartitionNames(access.view),
                    new OpenCount(2),
                    access.caller("alice"));
            stream.onNext(FetchStreamTest.open(1, FetchStreamTest.TOPIC));
            stream.onNext(FetchStreamTest.open(2, FetchStreamTest.TOPIC));
            stream.onNext(FetchStreamTest.credit(1));
        }

        assertThat(readers).hasSize(4);
        assertThat(Set.copyOf(readers)).hasSize(2);
    }
}
