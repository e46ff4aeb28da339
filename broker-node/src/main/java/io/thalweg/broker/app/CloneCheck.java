package io.thalweg.broker.app;

import io.grpc.ManagedChannel;
import io.grpc.stub.StreamObserver;
import io.thalweg.broker.config.HostPort;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.VoterSettings;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.DescribeVoterRequest;
import io.thalweg.proto.v1.DescribeVoterResponse;
import io.thalweg.proto.v1.MetadataServiceGrpc;
import io.thalweg.proto.v1.VoterPeer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses to start a copy of a data directory beside the running original.
 *
 * <p>A copy has the original's ids, and its addresses in the voter file, the Raft log and the image. It would register,
 * vote and replicate there. A broker that has moved looks the same on disk, so after a change of
 * {@code metadata.voters} this check queries the stored addresses that the setting lacks. The directory is a copy if:
 *
 * <ul>
 *   <li>this broker itself responds at one of them; or
 *   <li>all entries of the setting are new, and a listed voter responds at its old address but not at its new one.
 *       This covers a broker whose original is down, or is not a voter.
 * </ul>
 *
 * <p>If most entries are new and no old address responds, only the operator can tell a move from a copy whose original
 * is unreachable. The confirmation names an old address, so it is void in a later copy of the settings.
 */
final class CloneCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CloneCheck.class);

    /** Long, because a slow original would count as stopped. */
    private static final long TIMEOUT_SECONDS = 10;

    private final ServerSettings settings;
    private final Function<Endpoint, ManagedChannel> channels;

    CloneCheck(ServerSettings settings, Function<Endpoint, ManagedChannel> channels) {
        this.settings = settings;
        this.channels = channels;
    }

    /**
     * Blocks. Call it before this broker opens its peer port, which an old address may lead to.
     *
     * @param stored the voters' peer addresses in the last session
     * @param previous the peer addresses of {@code metadata.voters} in that session; empty if unknown
     * @param configured those of this start
     */
    void run(List<Endpoint> stored, List<Endpoint> previous, List<Endpoint> configured) throws StartRefusal {
        if (configured.equals(previous)) {
            return;
        }
        long newEntries = configured.stream()
                .filter(address -> !previous.isEmpty() && !previous.contains(address) && !stored.contains(address))
                .count();
        boolean allNew = newEntries == configured.size();
        List<Endpoint> unlisted =
                stored.stream().filter(address -> !configured.contains(address)).toList();
        Map<Endpoint, VoterPeer> running = votersAt(unlisted);
        for (Map.Entry<Endpoint, VoterPeer> found : running.entrySet()) {
            VoterPeer voter = found.getValue();
            if (voter.getBrokerId() == settings.node().broker().value() || (allNew && isListedElsewhere(voter))) {
                throw refusal(voter, found.getKey());
            }
        }
        if (2 * newEntries > configured.size() && !unlisted.isEmpty() && running.isEmpty()) {
            requireConfirmation(unlisted);
        }
    }

    private void requireConfirmation(List<Endpoint> unlisted) throws StartRefusal {
        List<HostPort> former = unlisted.stream()
                .map(address -> new HostPort(address.host(), address.port()))
                .toList();
        HostPort confirmed = settings.quorum().movedFrom();
        if (confirmed == null || !former.contains(confirmed)) {
            throw new StartRefusal(
                    "The data directory " + settings.node().dataDirectory() + " may be a clone",
                    "Most entries of metadata.voters are new, and no voter responds at the former addresses " + former
                            + ". If a clone meets its original later, the original can lose data.",
                    "If the voters have moved, or if this network can never reach the original, set"
                            + " metadata.moved.from=" + former.get(0) + " on each broker for this start. Otherwise"
                            + " restore a backup into a new cluster. See docs/operations/scale.md#voters.");
        }
    }

    /** Whether the voter's entry in the setting is neither its address nor an alias of it. */
    private boolean isListedElsewhere(VoterPeer voter) {
        return settings.quorum().voters().stream()
                .filter(entry -> entry.broker().value() == voter.getBrokerId())
                .filter(entry -> !entry.host().equals(voter.getHost()) || entry.peerPort() != voter.getPeerPort())
                .map(VoterSettings::peer)
                .anyMatch(address -> !votersAt(List.of(address)).containsValue(voter));
    }

    /** Queries the addresses in parallel, and returns the voters of this cluster as they describe themselves. */
    private Map<Endpoint, VoterPeer> votersAt(List<Endpoint> addresses) {
        List<ManagedChannel> opened = addresses.stream().map(channels).toList();
        List<Future<DescribeVoterResponse>> responses =
                opened.stream().map(this::describe).toList();
        Map<Endpoint, VoterPeer> found = new LinkedHashMap<>();
        for (int i = 0; i < addresses.size(); i++) {
            try {
                DescribeVoterResponse response = responses.get(i).get();
                if (response.hasPeer() && response.getClusterId().equals(clusterId())) {
                    found.put(addresses.get(i), response.getPeer());
                }
            } catch (ExecutionException e) {
                LOG.debug("No voter responds at {}", addresses.get(i), e);
            } catch (InterruptedException e) {
                opened.forEach(ManagedChannel::shutdownNow);
                Thread.currentThread().interrupt();
                throw new IllegalStateException("the start was interrupted", e);
            }
        }
        opened.forEach(ManagedChannel::shutdownNow);
        return found;
    }

    private Future<DescribeVoterResponse> describe(ManagedChannel channel) {
        var request = DescribeVoterRequest.newBuilder()
                .setClusterId(clusterId())
                .setAskingBroker(settings.node().broker().value())
                .build();
        var response = new CompletableFuture<DescribeVoterResponse>();
        MetadataServiceGrpc.newStub(channel)
                .withDeadlineAfter(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .describeVoter(request, new StreamObserver<>() {
                    @Override
                    public void onNext(DescribeVoterResponse value) {
                        response.complete(value);
                    }

                    @Override
                    public void onError(Throwable failure) {
                        response.completeExceptionally(failure);
                    }

                    @Override
                    public void onCompleted() {
                        response.complete(DescribeVoterResponse.getDefaultInstance());
                    }
                });
        return response;
    }

    private String clusterId() {
        return settings.node().clusterId().toString();
    }

    private StartRefusal refusal(VoterPeer voter, Endpoint address) {
        return new StartRefusal(
                "The data directory " + settings.node().dataDirectory() + " belongs to a cluster that runs elsewhere",
                "Broker " + voter.getBrokerId() + " is still running at " + address + ", which metadata.voters does not"
                        + " list. A copy of a data directory would join that cluster and replace its original.",
                "Start a copy only in a network that cannot reach the original, or restore a backup into a new"
                        + " cluster. To move brokers, stop each one before you change its entry in metadata.voters."
                        + " See docs/operations/scale.md#voters.");
    }
}
