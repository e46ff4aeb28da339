package io.thalweg.metadata.consensus;

import io.thalweg.metadata.model.Voter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.thirdparty.io.grpc.Attributes;
import org.apache.ratis.thirdparty.io.grpc.EquivalentAddressGroup;
import org.apache.ratis.thirdparty.io.grpc.NameResolver;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusOr;
import org.apache.ratis.thirdparty.io.grpc.SynchronizationContext;
import org.jspecify.annotations.Nullable;

/**
 * Finds one voter for one channel, anew whenever a connection has failed. A voter with one possible place is looked for
 * there; of several places, the one counts where a broker answers to the voter's name. State belongs to the channel's
 * synchronization context.
 */
final class VoterResolver extends NameResolver {

    private static final long AGAIN_MILLIS = 250;

    private final String peerId;
    private final VoterPlaces places;
    private final VoterQuestion question;
    private final SynchronizationContext context;
    private final ScheduledExecutorService timer;
    private final Executor blocking;
    private @Nullable Listener2 listener;
    private boolean looking;
    private boolean over;

    VoterResolver(String peerId, VoterPlaces places, VoterQuestion question, Args args) {
        this.peerId = peerId;
        this.places = places;
        this.question = question;
        this.context = args.getSynchronizationContext();
        this.timer = args.getScheduledExecutorService();
        Executor offload = args.getOffloadExecutor();
        this.blocking = offload == null ? timer : offload;
    }

    @Override
    public String getServiceAuthority() {
        return peerId;
    }

    @Override
    public void start(Listener2 told) {
        listener = told;
        refresh();
    }

    @Override
    public void refresh() {
        if (!looking && !over) {
            looking = true;
            blocking.execute(this::look);
        }
    }

    private void look() {
        List<Voter> all = places.of(peerId);
        if (all.size() == 1) {
            tell(addresses(all.get(0)));
            return;
        }
        CompletableFuture<@Nullable Voter> found = new CompletableFuture<>();
        CompletableFuture<?>[] answers = all.stream()
                .map(place -> question.isAt(peerId, place).thenAccept(there -> {
                    if (there) {
                        found.complete(place);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        CompletableFuture.allOf(answers).whenComplete((nothing, problem) -> found.complete(null));
        found.thenAcceptAsync(place -> tell(place == null ? nowhere(all) : addresses(place)), blocking);
    }

    private StatusOr<List<EquivalentAddressGroup>> nowhere(List<Voter> all) {
        return StatusOr.fromStatus(Status.UNAVAILABLE.withDescription(
                "voter " + peerId + " does not respond at any of its addresses: " + all));
    }

    private StatusOr<List<EquivalentAddressGroup>> addresses(Voter place) {
        // TLS checks the certificate against the authority, which would else be the voter's name in Raft.
        Attributes host = Attributes.newBuilder()
                .set(EquivalentAddressGroup.ATTR_AUTHORITY_OVERRIDE, PeerNames.text(place.host(), place.raftPort()))
                .build();
        try {
            return StatusOr.fromValue(Arrays.stream(InetAddress.getAllByName(place.host()))
                    .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, place.raftPort()), host))
                    .toList());
        } catch (UnknownHostException e) {
            return StatusOr.fromStatus(Status.UNAVAILABLE
                    .withDescription("no address of voter " + peerId + ": " + place.host())
                    .withCause(e));
        }
    }

    private void tell(StatusOr<List<EquivalentAddressGroup>> result) {
        context.execute(() -> {
            looking = false;
            Listener2 told = listener;
            if (over || told == null) {
                return;
            }
            told.onResult2(
                    ResolutionResult.newBuilder().setAddressesOrError(result).build());
            if (!result.hasValue()) {
                // The channel would pause for up to two minutes.
                context.schedule(this::refresh, AGAIN_MILLIS, TimeUnit.MILLISECONDS, timer);
            }
        });
    }

    @Override
    public void shutdown() {
        over = true;
    }
}
