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

    static void tell(ServerSettings settings, Consumer<String> warnings) {
        ProbableMistakes mistakes = new ProbableMistakes(settings, warnings);
        mistakes.rack();
        mistakes.voters();
        mistakes.ports(settings.listeners().client(), SettingCatalogue.CLIENT_BIND, SettingCatalogue.CLIENT_ADVERTISED);
        mistakes.ports(settings.listeners().peer(), SettingCatalogue.PEER_BIND, SettingCatalogue.PEER_ADVERTISED);
        ListenerSettings external = settings.listeners().external();
        if (external != null) {
            mistakes.ports(external, SettingCatalogue.EXTERNAL_BIND, SettingCatalogue.EXTERNAL_ADVERTISED);
        }
        KafkaSettings kafka = settings.listeners().kafka();
        if (kafka != null) {
            mistakes.ports(kafka.listener(), SettingCatalogue.KAFKA_BIND, SettingCatalogue.KAFKA_ADVERTISED);
        }
        mistakes.loopback();
        mistakes.ownVoter();
    }

    private void rack() {
        String rack = settings.node().rack();
        String strange = StrayText.in(rack);
        if (strange != null) {
            warnings.accept(SettingCatalogue.BROKER_RACK + " is " + rack + ": " + strange
                    + " Brokers of one rack must have the same text.");
        }
    }

    private void voters() {
        int count = settings.quorum().voters().size();
        if (count % 2 == 0) {
            warnings.accept(SettingCatalogue.METADATA_VOTERS + " names " + count + " voters: they stop when "
                    + count / 2 + " are down, as " + (count - 1) + " would. Use one, three or five.");
        }
    }

    private void ports(ListenerSettings listener, String bindKey, String advertisedKey) {
        int bound = listener.bind().port();
        int told = listener.advertised().port();
        if (told == 0 && bound != 0) {
            warnings.accept(advertisedKey + " has port 0, so others are told the one that is bound, " + bound
                    + ". Write the port that they reach this broker at.");
        }
        if (told != 0 && bound == 0) {
            warnings.accept(bindKey + " takes any free port, and others are told " + told
                    + ". Give it the port that leads here.");
        }
    }

    /** Other machines that are told a loopback address dial themselves. */
    private void loopback() {
        List<VoterSettings> voters = settings.quorum().voters();
        HostPort clients = settings.listeners().client().advertised();
        if (clients.isLoopback()
                && voters.stream().anyMatch(voter -> !new HostPort(voter.host(), voter.peerPort()).isLoopback())) {
            warnings.accept("Clients are told " + clients + ", which only this machine reaches, though the voters are"
                    + " elsewhere. Set " + SettingCatalogue.CLIENT_ADVERTISED + " to a name that all clients resolve.");
        }
    }

    private void ownVoter() {
        HostPort told = settings.listeners().peer().advertised();
        settings.quorum().voter(settings.node().broker()).ifPresent(voter -> {
            HostPort listed = new HostPort(voter.host(), voter.peerPort());
            if (told.port() != 0 && !Objects.equals(told, listed)) {
                warnings.accept("Other brokers are told " + told + " (" + SettingCatalogue.PEER_ADVERTISED
                        + "), and metadata.voters names this broker " + listed + ". Both must lead here.");
            }
        });
    }
}
