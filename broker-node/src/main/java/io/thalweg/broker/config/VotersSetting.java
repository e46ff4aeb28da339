package io.thalweg.broker.config;

import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Endpoint;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the list of the first voters. */
final class VotersSetting {

    private static final Pattern VOTER = Pattern.compile("(\\d{1,10})@(.+):(\\d{1,5}):(\\d{1,5})");

    private VotersSetting() {}

    /** Returns the voters in the order of the text, or null when an entry is none or two are the same. */
    static @Nullable List<VoterSettings> parse(String text) {
        List<VoterSettings> voters = new ArrayList<>();
        Set<BrokerId> ids = new HashSet<>();
        Set<Endpoint> addresses = new HashSet<>();
        for (String entry : text.split(",", -1)) {
            VoterSettings voter = voter(entry.trim());
            if (voter == null
                    || !ids.add(voter.broker())
                    || !addresses.add(voter.peer())
                    || !addresses.add(voter.raft())) {
                return null;
            }
            voters.add(voter);
        }
        return voters;
    }

    private static @Nullable VoterSettings voter(String entry) {
        Matcher parts = VOTER.matcher(entry);
        if (!parts.matches()) {
            return null;
        }
        int id = positive(parts.group(1));
        HostPort peer = HostPort.parse(parts.group(2) + ":" + parts.group(3));
        int raftPort = HostPort.parsePort(parts.group(4));
        if (id < 1 || peer == null || peer.port() < 1 || raftPort < 1 || peer.isWildcard()) {
            return null;
        }
        return new VoterSettings(new BrokerId(id), peer.host(), peer.port(), raftPort);
    }

    /** Returns the number, or 0 when the text is none that fits. */
    static int positive(String text) {
        if (!text.matches("\\d{1,10}")) {
            return 0;
        }
        long number = Long.parseLong(text);
        return number <= Integer.MAX_VALUE ? (int) number : 0;
    }
}
