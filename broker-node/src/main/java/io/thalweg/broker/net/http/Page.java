package io.thalweg.broker.net.http;

import io.netty.channel.Channel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** What a path answers. Called by the thread that serves the sockets. */
interface Page {

    /** @param writer for work that takes time; may refuse */
    CompletableFuture<Answer> serve(Channel connection, Executor writer);

    /** A page that is made at once, and anew for each request. */
    static Page quick(Supplier<Answer> answer) {
        return (_, _) -> CompletableFuture.completedFuture(Responses.made(answer));
    }
}
