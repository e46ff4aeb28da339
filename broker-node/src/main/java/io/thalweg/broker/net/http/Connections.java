package io.thalweg.broker.net.http;

import io.netty.channel.Channel;
import io.netty.util.concurrent.ScheduledFuture;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The open connections of the HTTP port, eldest first. Each is closed when its time is over, however far it is; when
 * there are as many as may be, the eldest makes room, so that a new one is always served. Used by the one thread that
 * serves them.
 */
final class Connections {

    private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

    private final int most;
    private final long longestMillis;
    private final Set<Channel> open = new LinkedHashSet<>();
    private boolean full;
    private volatile Consumer<Channel> watcher = connection -> {};

    Connections(int most, long longestMillis) {
        this.most = most;
        this.longestMillis = longestMillis;
    }

    /** From any thread. */
    void watch(Consumer<Channel> next) {
        watcher = next;
    }

    void add(Channel connection) {
        watcher.accept(connection);
        if (open.size() >= most) {
            closeEldest();
        }
        open.add(connection);
        ScheduledFuture<?> end =
                connection.eventLoop().schedule(() -> connection.close(), longestMillis, TimeUnit.MILLISECONDS);
        connection.closeFuture().addListener(closed -> {
            end.cancel(false);
            open.remove(connection);
            full &= open.size() > most / 2;
        });
    }

    private void closeEldest() {
        Iterator<Channel> eldestFirst = open.iterator();
        Channel eldest = eldestFirst.next();
        eldestFirst.remove();
        if (!full) {
            full = true;
            LOG.warn(
                    "The limit of {} connections to http.bind is reached: closing the oldest, from {}, to accept a new"
                            + " one.",
                    most,
                    eldest.remoteAddress());
        }
        eldest.close();
    }
}
