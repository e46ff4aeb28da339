package io.thalweg.cli.access;

import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.RuleView;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Words;
import io.thalweg.client.api.access.AccessMode;
import io.thalweg.client.api.access.AccessStatus;
import io.thalweg.client.api.access.BrokerSecurity;
import io.thalweg.client.api.access.ObservedRefusal;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** How a cluster is secured, as the commands print it. */
final class AccessView {

    private AccessView() {}

    static Object json(AccessStatus status) {
        AccessStatus.Counts counts = status.counts();
        return Json.object(
                "mode",
                Words.of(status.mode()),
                "featureLevel",
                status.featureLevel(),
                "users",
                counts.users(),
                "tokens",
                counts.tokens(),
                "rules",
                counts.rules(),
                "quotas",
                counts.quotas(),
                "brokers",
                status.brokers().stream().map(AccessView::brokerJson).toList(),
                "observed",
                observedJson(status),
                "warnings",
                warnings(status));
    }

    private static Object brokerJson(BrokerSecurity broker) {
        var expiries = Json.object();
        broker.certificates().forEach((setting, end) -> expiries.put(setting, Words.time(end)));
        return Json.object(
                "broker",
                broker.brokerId(),
                "answered",
                broker.answered(),
                "tlsMode",
                Words.of(broker.tlsMode()),
                "adminSecret",
                broker.answered() ? broker.adminSecret() : null,
                "certificates",
                expiries);
    }

    static Object observedJson(AccessStatus status) {
        return status.observed().stream()
                .map(seen -> Json.object(
                        "user",
                        seen.user().isEmpty() ? null : seen.user(),
                        "operation",
                        operation(seen),
                        "resource",
                        resource(seen),
                        "count",
                        seen.count(),
                        "last",
                        Words.time(seen.last()),
                        "address",
                        seen.address()))
                .toList();
    }

    static String text(AccessStatus status) {
        Table brokers = Table.of("BROKER", "TLS", "ADMIN SECRET", "FIRST CERTIFICATE EXPIRES");
        for (BrokerSecurity broker : status.brokers()) {
            brokers.row(
                    broker.brokerId(),
                    Words.of(broker.tlsMode()),
                    broker.answered() ? Words.yesOrNo(broker.adminSecret()) : "unknown",
                    Words.time(broker.certificates().values().stream()
                            .min(Comparator.naturalOrder())
                            .orElse(null)));
        }
        AccessStatus.Counts counts = status.counts();
        return "access mode %s; users %s, tokens %s, ACLs %s, quotas %s\n"
                        .formatted(
                                Words.of(status.mode()),
                                counts.users(),
                                counts.tokens(),
                                counts.rules(),
                                counts.quotas())
                + brokers.text()
                + observedText(status)
                + warningsText(warnings(status));
    }

    /** Only {@code observe} looks, so only there does an empty list mean anything. */
    static String observedText(AccessStatus status) {
        if (status.observed().isEmpty()) {
            return status.mode() == AccessMode.OBSERVE ? "\nenforce mode would have denied no requests\n" : "";
        }
        Table table = Table.of("USER", "OPERATION", "RESOURCE", "COUNT", "LAST", "FROM");
        for (ObservedRefusal seen : status.observed()) {
            table.row(
                    seen.user().isEmpty() ? "(anonymous)" : Words.printable(seen.user()),
                    operation(seen),
                    Words.printable(Objects.requireNonNullElse(resource(seen), "")),
                    seen.count(),
                    Words.time(seen.last()),
                    seen.address());
        }
        return "\nenforce mode would have denied:\n" + table.text();
    }

    /** Only brokers in adjacent modes can communicate, so the lowest mode determines the step for all. */
    private static String nextTlsStep(AccessStatus status) {
        List<BrokerSecurity.TlsMode> modes =
                status.brokers().stream().map(BrokerSecurity::tlsMode).toList();
        if (modes.contains(BrokerSecurity.TlsMode.OFF)) {
            return "next, all brokers need certificates and tls.mode = optional";
        }
        return "next, all brokers need tls.mode = "
                + (modes.contains(BrokerSecurity.TlsMode.OPTIONAL) ? "preferred" : "required");
    }

    /** What stands in the way of {@code enforce}, and what the observed refusals lack; each with its remedy. */
    static List<String> warnings(AccessStatus status) {
        List<String> warnings = new ArrayList<>();
        for (BrokerSecurity broker : status.brokers()) {
            if (broker.tlsMode() != BrokerSecurity.TlsMode.REQUIRED) {
                warnings.add("broker " + broker.brokerId() + " does not require TLS, which enforce mode needs: "
                        + nextTlsStep(status) + "; see docs/operations/security.md#secure-a-running-cluster");
            }
            if (broker.answered() && !broker.adminSecret()) {
                warnings.add("broker " + broker.brokerId()
                        + " has no admin secret for emergency access: set admin.secret.file");
            }
        }
        status.unreached()
                .forEach(id -> warnings.add("broker " + id
                        + " did not respond, so its observed denials are missing: run `thalweg cluster health`"));
        if (status.observedDropped() > 0) {
            warnings.add(status.observedDropped() + " more denials are not listed: see the audit log");
        }
        return warnings;
    }

    static String warningsText(List<String> warnings) {
        return warnings.stream().map(warning -> "WARNING: " + warning + "\n").collect(Collectors.joining());
    }

    private static @Nullable String operation(ObservedRefusal seen) {
        Operation operation = seen.operation();
        return operation == null ? null : Words.of(operation);
    }

    private static @Nullable String resource(ObservedRefusal seen) {
        Resource resource = seen.resource();
        return resource == null ? null : RuleView.name(resource);
    }
}
