package io.thalweg.broker.rpc.admin;

import io.thalweg.broker.security.authentication.CertificatePart;
import io.thalweg.broker.security.authentication.ClientNames;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.Broker;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import io.thalweg.proto.v1.BrokerSecurityInfo;
import io.thalweg.proto.v1.ClientNaming;
import io.thalweg.proto.v1.ReportReplicasRequest;
import io.thalweg.proto.v1.TlsMode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks every active broker how it is secured. Thread-safe, never blocks. */
public final class SecurityCensus {

    private static final String PEER = "peer";
    private static final long MOST_WAIT_MILLIS = 2_500;

    private final BrokerId self;
    private final Supplier<BrokerSecurityInfo> own;
    private final ReplicaAsker asker;

    /**
     * Creates the census.
     *
     * @param own this broker's settings and the certificates that it uses now
     */
    public SecurityCensus(BrokerId self, Supplier<BrokerSecurityInfo> own, ReplicaAsker asker) {
        this.self = self;
        this.own = own;
        this.asker = asker;
    }

    /** The broker that asks. */
    public BrokerId self() {
        return self;
    }

    ReplicaAsker asker() {
        return asker;
    }

    /** What this broker tells the others. */
    public BrokerSecurityInfo own() {
        return own.get().toBuilder().setBrokerId(self.value()).setAnswered(true).build();
    }

    /** The names that the clients of a broker can have. */
    public static ClientNames namesOf(ClientNaming naming) {
        CertificatePart part = Stream.of(CertificatePart.values())
                .filter(each -> each.name().equalsIgnoreCase(naming.getTlsUser()))
                .findFirst()
                .orElse(CertificatePart.CN);
        return new ClientNames(part, naming.getIssuer(), naming.getAnonymous(), naming.getCi());
    }

    /** One entry for each registered broker, in order of id. Never fails. */
    public CompletableFuture<List<BrokerSecurityInfo>> take(ClusterImage image) {
        List<CompletableFuture<BrokerSecurityInfo>> answers =
                image.brokers().stream().map(this::ask).toList();
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> answers.stream().map(CompletableFuture::join).toList());
    }

    private CompletableFuture<BrokerSecurityInfo> ask(Broker broker) {
        if (broker.id().equals(self)) {
            return CompletableFuture.completedFuture(own());
        }
        BrokerSecurityInfo known = BrokerSecurityInfo.newBuilder()
                .setBrokerId(broker.id().value())
                .setTlsMode(registeredMode(broker))
                .build();
        Endpoint peer = broker.listener(PEER);
        if (peer == null || !broker.active()) {
            return CompletableFuture.completedFuture(known);
        }
        return asker.report(
                        peer,
                        ReportReplicasRequest.newBuilder().setSecurity(true).build())
                .thenApply(report ->
                        report.getSecurity().getBrokerId() == known.getBrokerId() ? report.getSecurity() : known)
                .completeOnTimeout(known, MOST_WAIT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(problem -> known);
    }

    private static TlsMode registeredMode(Broker broker) {
        return broker.security().tlsRequired() ? TlsMode.TLS_MODE_REQUIRED : TlsMode.TLS_MODE_UNSPECIFIED;
    }
}
