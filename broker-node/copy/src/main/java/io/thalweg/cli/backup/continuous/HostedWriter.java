package io.thalweg.cli.backup.continuous;

import static java.util.Objects.requireNonNull;

import io.thalweg.broker.app.BackupProvider;
import io.thalweg.broker.config.TlsPaths;
import io.thalweg.broker.tier.BackupWriter;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.BrokerAddress;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BackupState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Runs a {@link CutWriter} in a broker, with a client that reads on the peer ports. */
public final class HostedWriter implements BackupProvider {

    /** Shorter than a term without progress, so that health shows the cause of a failure. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(15);

    @Override
    public BackupWriter open(Site site, BackupWriter.Term term) {
        String tierId = requireNonNull(term.currentImage().tiering()).id().toString();
        ThalwegClientBuilder builder = ThalwegClient.builder()
                .bootstrap(List.of(
                        new BrokerAddress(site.peer().host(), site.peer().port())))
                .clientId(site.clientId().get())
                .useProxy(false)
                .requestTimeout(REQUEST_TIMEOUT);
        TlsPaths tls = site.tls();
        if (tls != null) {
            builder.tls(Tls.trusting(requireNonNull(tls.authorities())))
                    .credentials(Credentials.certificate(tls.certificate(), tls.key()));
        }
        ThalwegClient client = builder.connectInBackground().connect();
        return new Running(
                client,
                new CutWriter(
                        new ClientCluster(client),
                        new Host(site, term),
                        term.store(),
                        tierId,
                        CutSettings.of(site.undoMillis(), site.eraseAfter())));
    }

    private record Running(ThalwegClient client, CutWriter cuts) implements BackupWriter {
        @Override
        public void write() throws InterruptedException {
            cuts.write();
        }

        @Override
        public void sweep() {
            try {
                cuts.audit();
            } finally {
                cuts.sweep();
            }
        }

        @Override
        public Optional<String> defect() {
            return cuts.defect();
        }

        @Override
        public Optional<String> warning() {
            return cuts.warning();
        }

        @Override
        public boolean expire() {
            return cuts.expire();
        }

        @Override
        public long progress() {
            return cuts.progress();
        }

        @Override
        public void close() {
            client.close(Duration.ZERO);
        }
    }

    private record Host(Site site, BackupWriter.Term term) implements BackupHost {
        @Override
        public ClusterImage image() {
            return term.currentImage();
        }

        @Override
        public Commit committed(ClusterImage image) {
            BackupState.Cut cut = requireNonNull(image.tiering()).backup().cut();
            return new Commit(cut.sequence(), cut.name(), cut.timeMillis(), cut.imageIndex());
        }

        @Override
        public boolean commit(long previousSequence, Commit next) {
            return term.commit(
                    previousSequence,
                    new BackupState.Cut(next.sequence(), next.cut(), next.timeMillis(), next.imageIndex()));
        }

        @Override
        public long wallMillis() {
            return System.currentTimeMillis();
        }

        @Override
        public long earliestMillis() {
            return site.earliestMillis().getAsLong();
        }

        @Override
        public long monotonicMillis() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        }
    }
}
