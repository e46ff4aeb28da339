package io.thalweg.broker.net.http;

import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/**
 * A page that is large and takes time. Requests that come while it is made share the next one, so nobody gets a page
 * that is older than the request. When unread pages fill their room, the readers of the eldest are closed. Used by the
 * thread that serves the sockets.
 */
final class SharedPage implements Page {

    static final int MOST_UNREAD_BYTES = 32 << 20;

    private record Unread(int bytes, Set<Channel> readers) {}

    private final Supplier<Answer> answer;
    private final Map<Channel, CompletableFuture<Answer>> waiting = new LinkedHashMap<>();
    private final Deque<Unread> unread = new ArrayDeque<>();
    private boolean making;

    SharedPage(Supplier<Answer> answer) {
        this.answer = answer;
    }

    @Override
    public CompletableFuture<Answer> serve(Channel connection, Executor writer) {
        var page = new CompletableFuture<Answer>();
        waiting.put(connection, page);
        connection.closeFuture().addListener(_ -> {
            waiting.remove(connection);
            page.complete(Responses.BUSY);
        });
        makeNext(writer);
        return page;
    }

    private void makeNext(Executor writer) {
        if (making || waiting.isEmpty()) {
            return;
        }
        var readers = new LinkedHashMap<>(waiting);
        waiting.clear();
        try {
            CompletableFuture.supplyAsync(() -> Responses.made(answer), writer)
                    .exceptionally(error -> Answer.text(500, error + "\n"))
                    .thenAcceptAsync(
                            page -> {
                                making = false;
                                send(page, readers);
                                makeNext(writer);
                            },
                            readers.firstEntry().getKey().eventLoop());
            making = true;
        } catch (RejectedExecutionException e) {
            send(Responses.BUSY, readers);
        }
    }

    /** The new page is not counted, so that one of any size is served. */
    private void send(Answer page, Map<Channel, CompletableFuture<Answer>> readers) {
        unread.removeIf(earlier -> earlier.readers().stream().noneMatch(Channel::isOpen));
        while (unread.stream().mapToLong(Unread::bytes).sum() > MOST_UNREAD_BYTES) {
            unread.remove().readers().forEach(Channel::close);
        }
        unread.add(new Unread(page.body().remaining(), Set.copyOf(readers.keySet())));
        readers.values().forEach(reader -> reader.complete(page));
    }
}
