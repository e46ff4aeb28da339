package io.thalweg.metadata.consensus;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/**
 * Gives a follower the next entries only when the previous ones are on its disk. Heartbeats do not wait. Thread-safe.
 *
 * <p>Ratis 3.3 takes a request that begins with the same index as one under way for a copy of it. It acknowledges all
 * its entries and stores none, so an entry could be committed that only the leader has.
 */
final class SerialAppends implements InvocationHandler {
    /** A leader has one request under way. More are its repeats to a follower whose disk hangs. */
    private static final int MOST_WAITING = 32;

    private final RaftServer server;
    private final Elections elections;
    private final Semaphore room = new Semaphore(MOST_WAITING);
    private final AtomicReference<CompletableFuture<?>> last =
            new AtomicReference<>(CompletableFuture.completedFuture(null));

    private SerialAppends(RaftServer server, Elections elections) {
        this.elections = elections;
        this.server = server;
    }

    /** The server as its port shall see it. Vote requests go to {@code elections}. */
    static RaftServer before(RaftServer server, Elections elections) {
        return (RaftServer) Proxy.newProxyInstance(
                RaftServer.class.getClassLoader(),
                new Class<?>[] {RaftServer.class},
                new SerialAppends(server, elections));
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("appendEntriesAsync")) {
            AppendEntriesRequestProto request = (AppendEntriesRequestProto) arguments[0];
            return request.getEntriesCount() == 0 ? server.appendEntriesAsync(request) : enqueue(request);
        }
        if (method.getName().equals("requestVote")) {
            return elections.receive((RequestVoteRequestProto) arguments[0]);
        }
        try {
            return method.invoke(server, arguments);
        } catch (InvocationTargetException e) {
            throw e.getTargetException();
        }
    }

    private CompletableFuture<AppendEntriesReplyProto> enqueue(AppendEntriesRequestProto request) throws IOException {
        if (!room.tryAcquire()) {
            throw new IOException(MOST_WAITING + " appends are waiting for the disk of voter " + server.getId());
        }
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        return last.getAndSet(ended).thenCompose(previous -> append(request)).whenComplete((reply, failure) -> {
            room.release();
            ended.complete(true);
        });
    }

    private CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        try {
            return server.appendEntriesAsync(request);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
