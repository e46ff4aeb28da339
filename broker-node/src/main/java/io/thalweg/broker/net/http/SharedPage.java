package io.thalweg.broker.net.http;

import io.netty.channel.Channel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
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

    private record Unread(int bytes, List<Channel> readers) {}

    private final Supplier<Answer> answer;
    private final List<Channel> waiting = new ArrayList<>();
    private final Deque<Unread> unread = new ArrayDeque<>();
    private boolean making;

    SharedPage(Supplier<Answer> answer) {
        this.answer = answer;
    }

    @Override
    public void serve(Channel connection, Executor writer) {
        waiting.add(connection);
        connection.closeFuture().addListener(closed -> waiting.remove(connection));
        makeNext(writer);
    }

    private void makeNext(Executor writer) {
        if (making || waiting.isEmpty()) {
            return;
        }
        List<Channel> readers = List.copyOf(waiting);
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
                            readers.get(0).eventLoop());
            making = true;
        } catch (RejectedExecutionException e) {
            send(Responses.BUSY, readers);
        }
    }

    /** The new page is not counted, so that one of any size is served. */
    private void send(Answer page, List<Channel> readers) {
        unread.removeIf(earlier -> earlier.readers().stream().noneMatch(Channel::isOpen));
        while (unread.stream().mapToLong(Unread::bytes).sum() > MOST_UNREAD_BYTES) {
            unread.remove().readers().forEach(Channel::close);
        }
        unread.add(new Unread(page.body().remaining(), readers));
        readers.forEach(reader -> Responses.send(reader, page));
    }
}
