package io.thalweg.system.doors;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.broker.net.certificate.LocalAuthority;
import io.thalweg.system.chaos.network.Address;
import io.thalweg.system.chaos.network.Listener;
import io.thalweg.system.doors.rig.JdkTls;
import io.thalweg.system.doors.rig.Load;
import io.thalweg.system.doors.rig.SecuredCluster;
import io.thalweg.system.doors.rig.SecurityFiles;
import io.thalweg.system.doors.rig.Timing;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Test;

/** The files of running brokers change, under load. */
abstract class RenewalDoors {
    private final SecuredCluster cluster;
    private final SecurityFiles files;
    private final List<Address> ports;

    RenewalDoors(SecuredCluster cluster) {
        this.cluster = cluster;
        this.files = cluster.files();
        this.ports = Stream.of(Listener.CLIENT, Listener.PEER, Listener.RAFT)
                .map(cluster::port)
                .toList();
    }

    @Test
    void shouldTakeRenewalsAndKeepTheLastGoodCertificate() throws Exception {
        IssuedCertificate sameKey = files.authority()
                .issue(SecurityFiles.brokerRequest(), files.broker().keyPair());
        try (Load load = new Load(cluster.admin(), cluster.topic("during-renewal"))) {
            long begin = System.nanoTime();
            renew("the same key", sameKey);

            files.truncateCertificate();
            Timing.await("the alarm for a broken file", this::isReloadFailing);
            assertThat(ports).map(this::served).containsOnly(sameKey.certificate());

            renew("a new key", files.authority().issue(SecurityFiles.brokerRequest()));
            Timing.await("the end of the alarm", () -> !isReloadFailing());

            load.finish();
            load.verify(cluster.admin());
            Timing.atMost("ms of the longest gap during renewals", load.longestGapMillis(begin), 500);
        }
    }

    /** One {@link JdkTls} makes all connections, so it offers every session that a port has let it keep. */
    @Test
    void shouldCloseConnectionsAndResumeNoSessionOfARemovedAuthority() throws Exception {
        LocalAuthority leaving = LocalAuthority.create("leaving");
        JdkTls guest = cluster.showing(leaving.issue(SecurityFiles.brokerRequest()));
        Map<Address, SSLSocket> open = new HashMap<>();
        try (Load load = new Load(cluster.admin(), cluster.topic("during-removal"))) {
            files.trustAlso(leaving.certificatePem());
            for (Address port : ports) {
                Timing.await("the added authority on " + port, () -> guest.isAdmitted(port));
                SSLSocket socket = guest.connect(port);
                open.put(port, socket);
                assertThat(JdkTls.speaksHttp2(socket)).isTrue();
            }

            files.trustAlso("");

            open.forEach((port, socket) -> assertThat(JdkTls.getsClosed(socket))
                    .as("%s of %s", port, ports)
                    .isTrue());
            assertThat(ports).noneMatch(guest::isAdmitted);
            load.finish();
            load.verify(cluster.admin());
        } finally {
            for (SSLSocket socket : open.values()) {
                socket.close();
            }
        }
    }

    private void renew(String how, IssuedCertificate next) throws IOException {
        long begin = System.nanoTime();
        files.serve(next);
        for (Address port : ports) {
            Timing.await(
                    "a renewal with " + how + " on " + port, () -> served(port).equals(next.certificate()));
        }
        Timing.atMost("ms until a renewal with " + how + " is served", Timing.millisSince(begin), 20_000);
    }

    private X509Certificate served(Address port) {
        return cluster.showing(files.broker()).served(port);
    }

    private boolean isReloadFailing() {
        return SecuredCluster.metric(cluster.brokers().broker(1), "thalweg_tls_reload_failing") > 0;
    }
}
