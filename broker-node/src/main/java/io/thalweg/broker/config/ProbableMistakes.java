package io.thalweg.broker.config;

import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;

/** Tells of settings that are allowed, work somewhere, and are mistakes in most places. Pure. */
final class ProbableMistakes {

    private final ServerSettings settings;
    private final Consumer<String> warnings;

    private ProbableMistakes(ServerSettings settings, Consumer<String> warnings) {
        this.settings = settings;
        this.warnings = warnings;
    }

    /** Throws for the one mistake that would let strangers in. */
    static void tell(ServerSettings settings, Consumer<String> warnings) throws SettingsException {
        ProbableMistakes mistakes = new ProbableMistakes(settings, warnings);
        mistakes.rack();
        mistakes.voters();
        mistakes.ports(settings.listeners().client(), SettingCatalogue.CLIENT_BIND, SettingCatalogue.CLIENT_ADVERTISED);
        mistakes.ports(settings.listeners().peer(), SettingCatalogue.PEER_BIND, SettingCatalogue.PEER_ADVERTISED);
        ListenerSettings external = settings.listeners().external();
        if (external != null) {
            mistakes.ports(external, SettingCatalogue.EXTERNAL_BIND, SettingCatalogue.EXTERNAL_ADVERTISED);
        }
        settings.listeners().forKafkaClients().forEach(mistakes::kafka);
        mistakes.loopback();
        mistakes.ownVoter();
        SharedIssuers.check(settings.security(), warnings);
    }

    private void kafka(KafkaListenerSettings listener) {
        ListenerSettings address = listener.address();
        ports(address, address.bindKey(), KafkaListenerKeys.key(listener.name(), KafkaListenerKeys.ADVERTISED));
        String setting =
                KafkaListenerKeys.key(listener.name(), KafkaListenerKeys.PROTOCOL) + " is " + listener.protocol();
        SecuritySettings security = settings.security();
        if (listener.protocol() == KafkaListenerSettings.Protocol.PLAINTEXT
                && security.isSecured()
                && !listener.allowsAnonymous()) {
            warnings.accept(setting + ", so its clients cannot log in, and the access mode enforce rejects all their"
                    + " requests. Use SASL_PLAINTEXT or SASL_SSL, or set allow.anonymous.");
        }
        if (listener.protocol() == KafkaListenerSettings.Protocol.SASL_PLAINTEXT
                && !address.bind().isLoopback()
                && !security.insecure()) {
            warnings.accept(setting + ", so logins and records cross the network unencrypted. Use SASL_SSL unless the"
                    + " network is trusted.");
        }
    }

    private void rack() {
        String rack = settings.node().rack();
        String strange = StrayText.in(rack);
        if (strange != null) {
            warnings.accept(SettingCatalogue.BROKER_RACK + " is " + rack + ": " + strange
                    + " Brokers in the same rack must have identical values.");
        }
    }

    private void voters() {
        int count = settings.quorum().voters().size();
        if (count % 2 == 0) {
            warnings.accept(
                    SettingCatalogue.METADATA_VOTERS + " lists " + count + " voters: they lose their majority when "
                            + count / 2 + " are down, as " + (count - 1) + " voters would. Use one, three or five.");
        }
    }

    private void ports(ListenerSettings listener, String bindKey, String advertisedKey) {
        int bound = listener.bind().port();
        int told = listener.advertised().port();
        if (told == 0 && bound != 0) {
            warnings.accept(advertisedKey + " has port 0, so the bound port " + bound
                    + " is advertised. Specify the port at which this broker is reachable.");
        }
        if (told != 0 && bound == 0) {
            warnings.accept(bindKey + " binds any free port, but the advertised address is " + told
                    + ". Bind the port to which that address forwards.");
        }
    }

    /** Other machines that are told a loopback address dial themselves. */
    private void loopback() {
        List<VoterSettings> voters = settings.quorum().voters();
        HostPort clients = settings.listeners().client().advertised();
        if (clients.isLoopback()
                && voters.stream().anyMatch(voter -> !new HostPort(voter.host(), voter.peerPort()).isLoopback())) {
            warnings.accept("The address advertised to clients, " + clients
                    + ", is reachable only from this host, but the voters run on other hosts. Set "
                    + SettingCatalogue.CLIENT_ADVERTISED + " to a name that all clients can resolve.");
        }
    }

    private void ownVoter() {
        HostPort told = settings.listeners().peer().advertised();
        settings.quorum().voter(settings.node().broker()).ifPresent(voter -> {
            HostPort listed = new HostPort(voter.host(), voter.peerPort());
            if (told.port() != 0 && !Objects.equals(told, listed)) {
                warnings.accept("The address advertised to other brokers is " + told + " ("
                        + SettingCatalogue.PEER_ADVERTISED + "), but metadata.voters lists this broker as " + listed
                        + ". Both addresses must reach this broker.");
            }
        });
    }
}
