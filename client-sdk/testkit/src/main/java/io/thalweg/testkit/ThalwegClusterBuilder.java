package io.thalweg.testkit;

import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.access.rule.AccessRule;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Describes a cluster to start. Not thread-safe. */
public final class ThalwegClusterBuilder {

    private static final int MOST_BROKERS = 9;

    private int brokers = 3;
    private @Nullable Path folder;
    private boolean secure;
    private final Map<String, String> settings = new HashMap<>();
    private final List<NewUser> users = new ArrayList<>();
    private final List<AccessRule> rules = new ArrayList<>();

    ThalwegClusterBuilder() {}

    /**
     * How many brokers. Default 3.
     *
     * @throws IllegalArgumentException unless 1 to 9
     */
    public ThalwegClusterBuilder brokers(int count) {
        if (count < 1 || count > MOST_BROKERS) {
            throw new IllegalArgumentException("brokers must be 1 to " + MOST_BROKERS + ", but is " + count);
        }
        brokers = count;
        return this;
    }

    /**
     * Keeps the data here, also after the cluster is closed. Default: a temporary folder that goes away with the
     * cluster.
     */
    public ThalwegClusterBuilder folder(Path path) {
        folder = path;
        return this;
    }

    /** A setting of all brokers. Ids, folders, voters and ports are chosen by the test kit. */
    public ThalwegClusterBuilder setting(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /** TLS on all ports, with a CA of the cluster's own, an admin secret, and the mode {@code enforce}. */
    public ThalwegClusterBuilder secure() {
        secure = true;
        return this;
    }

    /** Creates a user without a password; implies {@link #secure}. */
    public ThalwegClusterBuilder user(String name) {
        return user(NewUser.named(name));
    }

    /** Creates a user; implies {@link #secure}. */
    public ThalwegClusterBuilder user(NewUser user) {
        users.add(user);
        return secure();
    }

    /** Adds rules; implies {@link #secure}. */
    public ThalwegClusterBuilder rules(AccessRule... more) {
        rules.addAll(List.of(more));
        return secure();
    }

    /**
     * Starts the brokers and waits until all are ready, at most 60 s each.
     *
     * @throws IllegalStateException when one does not start; those that did are stopped again
     */
    public ThalwegCluster start() {
        ThalwegCluster cluster = ThalwegCluster.start(brokers, folder, secure, settings);
        try {
            users.forEach(user -> cluster.client().access().createUser(user).join());
            if (!rules.isEmpty()) {
                cluster.client().access().addRules(rules).join();
            }
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw new IllegalStateException(
                    "a user or a rule is refused: " + ThalwegException.from(e).getMessage(), e);
        }
    }
}
