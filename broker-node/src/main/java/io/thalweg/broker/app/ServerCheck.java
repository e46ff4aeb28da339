package io.thalweg.broker.app;

import io.thalweg.broker.check.AddressCheck;
import io.thalweg.broker.check.Finding;
import io.thalweg.broker.check.FolderCheck;
import io.thalweg.broker.check.HostCheck;
import io.thalweg.broker.config.KafkaListenerSettings;
import io.thalweg.broker.config.ListenerSettings;
import io.thalweg.broker.config.NodeSettings;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.config.SettingsException;
import io.thalweg.broker.credential.CredentialFiles;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** {@code thalweg server --check}: says what would go wrong with these settings on this host, and starts nothing. */
final class ServerCheck {

    private static final String SECURITY = "security";

    private ServerCheck() {}

    /**
     * Prints all findings, and returns the exit code: {@link ServerMain#REFUSED} if one is a problem.
     *
     * @throws SettingsException as at a start
     */
    static int run(CommandLine line, Map<String, String> environment, PrintStream out) throws SettingsException {
        List<Finding> findings = new ArrayList<>();
        ServerSettings settings =
                line.settings(environment, warning -> findings.add(Finding.warning("settings", warning, "")));
        NodeSettings node = settings.node();
        findings.add(0, Finding.ok("settings", "broker " + node.broker() + " of cluster " + node.clusterId()));
        findings.addAll(security(settings));
        FolderCheck folder = new FolderCheck(node, DiskWatch.APPEND_BYTES);
        findings.addAll(folder.findings());
        findings.add(HostCheck.temporaryFolder(Path.of(System.getProperty("java.io.tmpdir"))));
        findings.add(HostCheck.openFiles(settings.listeners()));
        findings.add(HostCheck.memory());
        findings.add(HostCheck.clock(folder.written()));
        findings.addAll(AddressCheck.ports(settings, folder.inUse()));
        findings.add(AddressCheck.names(settings, AddressCheck::resolves));

        settings.listeners().forKafkaClients().forEach(listener -> findings.add(kafka(listener, settings)));
        findings.forEach(finding -> out.print(finding.lines()));
        long problems = count(findings, Finding.Level.PROBLEM);
        out.println("problems: " + problems + ", warnings: " + count(findings, Finding.Level.WARNING));
        return problems == 0 ? ServerMain.STOPPED : ServerMain.REFUSED;
    }

    /** The advertised host is not looked up, because it may resolve only in the network of the listener's clients. */
    private static Finding kafka(KafkaListenerSettings listener, ServerSettings settings) {
        String tls = settings.security().requiresTls() ? "TLS" : "optional TLS";
        String protocol = listener.protocol() == KafkaListenerSettings.Protocol.DEFAULT
                ? (settings.security().tls() == null ? "plaintext" : tls) + " and optional SASL"
                : listener.protocol().name();
        ListenerSettings address = listener.address();
        return Finding.ok(
                "kafka",
                "listener." + listener.name() + " on " + address.bind() + " advertises " + address.advertised()
                        + ", with " + protocol
                        + (listener.allowsAnonymous() ? "; a client without a login is the user ANONYMOUS" : ""));
    }

    /** Reads the files with the code of a start. */
    private static List<Finding> security(ServerSettings settings) {
        List<Finding> findings = new ArrayList<>();
        try {
            NodeTls.read(settings).expiries().stream()
                    .map(expiry -> expiry.warning(Instant.now()))
                    .filter(Objects::nonNull)
                    .distinct()
                    .forEach(warning -> findings.add(Finding.warning(SECURITY, warning, "")));
        } catch (StartRefusal e) {
            findings.add(Finding.problem(SECURITY, e.getMessage() + ": " + e.why(), e.remedy()));
        }
        try {
            var _ = new CredentialFiles(settings.security());
        } catch (SettingsException e) {
            findings.add(Finding.problem(SECURITY, e.getMessage() + ": " + e.why(), e.remedy()));
        }
        try {
            Exposure.requireNone(settings);
        } catch (StartRefusal e) {
            findings.add(Finding.problem(SECURITY, e.getMessage() + ": " + e.why(), e.remedy()));
        }
        String open = settings.listeners().beyondLoopback().isEmpty()
                ? "open to this host only"
                : "open, with insecure = true";
        String state = settings.security().isSecured() ? "the certificates and the admin secret are valid" : open;
        return findings.isEmpty() ? List.of(Finding.ok(SECURITY, state)) : findings;
    }

    private static long count(List<Finding> findings, Finding.Level level) {
        return findings.stream().filter(finding -> finding.level() == level).count();
    }
}
