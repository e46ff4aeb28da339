package io.thalweg.metadata.consensus;

import io.thalweg.metadata.model.Endpoint;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.quorum.PortProbe;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServerRpc;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces connections to other voters that lead nowhere. After a silent cut of the network TCP sends again only after
 * as long as the cut has lasted, and gRPC pauses between attempts for up to two minutes; so a voter that is not heard
 * although something listens at its Raft port gets a new connection. Thread-safe.
 */
final class VoterLinks implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(VoterLinks.class);
    /** Closing a connection that is cut off takes Ratis some seconds. */
    private static final int CLOSERS = 4;

    private final RaftServerRpc rpc;
    private final VoterPlaces places;
    private final PortProbe probe;
    private final ElectionRehearsal rehearsal;
    private final ScheduledThreadPoolExecutor thread =
            new ScheduledThreadPoolExecutor(1, task -> daemon(task, "metadata-links"));
    private final ThreadPoolExecutor closers = new ThreadPoolExecutor(
            0, CLOSERS, 1, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> daemon(task, "metadata-relink"));

    // Of the caller:
    private boolean rehearsed;
    private long leaderlessSinceMillis;

    // Of the thread:
    private final SilentVoters silent;
    private final Set<String> probing = new HashSet<>();

    VoterLinks(ElectionRehearsal rehearsal, SilentVoters silent, long nowMillis) {
        this.silent = silent;
        this.rehearsal = rehearsal;
        this.rpc = rehearsal.server().getServerRpc();
        this.places = rehearsal.places();
        this.probe = rehearsal.probe();
        this.leaderlessSinceMillis = nowMillis;
    }

    private static Thread daemon(Runnable task, String name) {
        Thread made = new Thread(task, name);
        made.setDaemon(true);
        return made;
    }

    /** To be called several times a second, by one thread. Does not wait. */
    void look(Membership membership, DivisionInfo info, long slackMillis, long nowMillis) {
        if (!rehearsed && info.getLeaderId() != null) {
            rehearsed = true;
            onCloser(() -> rehearsal.run(membership.others()));
        }
        Map<String, Long> unheard = new HashMap<>(silence(membership, info, nowMillis));
        // The slack also lengthens the silence with which Ratis begins a term.
        unheard.replaceAll((name, millis) -> millis - 2 * slackMillis);
        onThread(() ->
                silent.due(unheard, nowMillis).stream().filter(probing::add).forEach(name -> ask(name, nowMillis)));
    }

    /** A leader misses followers; without a leader, this voter misses all others. */
    private Map<String, Long> silence(Membership membership, DivisionInfo info, long nowMillis) {
        if (info.isLeader() || info.getLeaderId() != null) {
            leaderlessSinceMillis = nowMillis;
            return info.isLeader() ? membership.silence() : Map.of();
        }
        long leaderless = nowMillis - leaderlessSinceMillis;
        return membership.others().stream().collect(Collectors.toMap(name -> name, name -> leaderless));
    }

    private void ask(String name, long nowMillis) {
        Set<Endpoint> ports = new HashSet<>();
        for (Voter place : places.of(name)) {
            ports.add(new Endpoint(place.host(), place.raftPort()));
        }
        Answers answers = new Answers(name, ports.size(), nowMillis);
        ports.forEach(port -> probe.probe(port).thenAccept(answer -> onThread(() -> answers.add(answer))));
    }

    /** Collects what the places of one voter say. */
    private final class Answers {

        private final String name;
        private final long nowMillis;
        private int open;
        private boolean listening;

        Answers(String name, int open, long nowMillis) {
            this.name = name;
            this.open = open;
            this.nowMillis = nowMillis;
        }

        void add(PortProbe.Answer answer) {
            listening |= answer == PortProbe.Answer.LISTENING;
            if (--open == 0) {
                probing.remove(name);
                if (listening) {
                    silent.renewed(name, nowMillis);
                    renew(name);
                }
            }
        }
    }

    private void renew(String name) {
        onCloser(() -> {
            LOG.info("Voter {} is reachable but has sent no messages: reconnecting", name);
            rpc.handleException(RaftPeerId.valueOf(name), new IOException("silent"), true);
        });
    }

    private void onCloser(Runnable task) {
        try {
            closers.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("All threads are busy closing connections; retrying at the next interval");
        }
    }

    private void onThread(Runnable task) {
        try {
            thread.execute(task);
        } catch (RejectedExecutionException e) {
            LOG.debug("closed: skipping the reconnection");
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        closers.shutdown();
    }
}
