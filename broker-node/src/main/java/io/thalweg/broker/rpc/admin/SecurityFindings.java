package io.thalweg.broker.rpc.admin;

import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.proto.v1.BrokerSecurityInfo;
import io.thalweg.proto.v1.CertificateExpiry;
import io.thalweg.proto.v1.TlsMode;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/**
 * What {@code cluster health} says of security, a sentence with its remedy each. Pure.
 *
 * @param problems what keeps clients or brokers from connecting
 * @param warnings what needs an operator although clients are served
 */
record SecurityFindings(List<String> problems, List<String> warnings) {

    private static final long WARNING_MILLIS = TimeUnit.DAYS.toMillis(7);

    /** A short-lived certificate is always near its end; it is late only in the last quarter of its life. */
    private static final int WARNING_PART_OF_LIFE = 4;

    static SecurityFindings of(List<BrokerSecurityInfo> brokers, AccessMode mode, long nowMillis) {
        SecurityFindings findings = new SecurityFindings(new ArrayList<>(), new ArrayList<>());
        if (mode != AccessMode.ENFORCE) {
            findings.addExposed(
                    brokers.stream().filter(BrokerSecurityInfo::getExposed).toList(), mode);
        }
        for (BrokerSecurityInfo broker : brokers) {
            broker.getCertificatesList()
                    .forEach(certificate -> findings.addExpiry(broker.getBrokerId(), certificate, nowMillis));
        }
        return findings;
    }

    private void addExposed(List<BrokerSecurityInfo> exposed, AccessMode mode) {
        if (exposed.isEmpty()) {
            return;
        }
        boolean ready = exposed.stream()
                .allMatch(broker -> broker.getTlsMode() == TlsMode.TLS_MODE_REQUIRED && broker.getAdminSecret());
        String ids = exposed.stream()
                .map(broker -> Integer.toString(broker.getBrokerId()))
                .collect(Collectors.joining(", "));
        warnings.add("not secured: anyone who can " + (ready ? "log in at " : "connect to ")
                + (exposed.size() == 1 ? "broker " : "brokers ") + ids
                + " can read, write and delete all data (access mode "
                + mode.name().toLowerCase(Locale.ROOT) + "); "
                + (ready ? "" : "require TLS and set admin.secret.file, then ")
                + "run `thalweg access enforce` (docs/operations/security.md), or set insecure = true");
    }

    private void addExpiry(int broker, CertificateExpiry certificate, long nowMillis) {
        long left = certificate.getExpiresMillis() - nowMillis;
        long life = certificate.getExpiresMillis() - certificate.getValidFromMillis();
        if (left > Math.min(WARNING_MILLIS, life / WARNING_PART_OF_LIFE)) {
            return;
        }
        String finding = "a certificate in " + certificate.getSetting() + " of broker " + broker
                + (left <= 0 ? " expired at " : " expires at ") + Instant.ofEpochMilli(certificate.getExpiresMillis())
                + "; replace the file, which the broker reads without a restart";
        // An authority may stay in its file after the last certificate that it signed was replaced.
        boolean inUse = !certificate.getSetting().endsWith("authorities");
        (left <= 0 && inUse ? problems : warnings).add(finding);
    }
}
