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

/** Builds a {@link ThalwegCluster}. Not thread-safe. */
public final class ThalwegClusterBuilder {

    private static final int MOST_BROKERS = 9;

    private int brokers = 3;
    private @Nullable Path folder;
    private boolean secure;
    private List<String> racks = List.of();
    private final Map<String, String> settings = new HashMap<>();
    private final List<NewUser> users = new ArrayList<>();
    private final List<AccessRule> rules = new ArrayList<>();

    ThalwegClusterBuilder() {}

    /**
     * Sets the number of brokers. Default 3.
     *
     * @throws IllegalArgumentException if the number is not between 1 and 9
     */
    public ThalwegClusterBuilder brokers(int count) {
        if (count < 1 || count > MOST_BROKERS) {
            throw new IllegalArgumentException("brokers must be 1 to " + MOST_BROKERS + ", but is " + count);
        }
        brokers = count;
        return this;
    }

    /**
     * Sets the data directory, which is kept after the cluster is closed. Default: a temporary directory that is
     * deleted on close.
     */
    public ThalwegClusterBuilder folder(Path path) {
        folder = path;
        return this;
    }

    /** Assigns the brokers to these racks in turn, starting with broker 1. Default: no racks. */
    public ThalwegClusterBuilder racks(String... names) {
        racks = List.of(names);
        return this;
    }

    /** Adds a setting for all brokers. The test kit chooses the ids, directories, voters and ports. */
    public ThalwegClusterBuilder setting(String key, String value) {
        settings.put(key, value);
        return this;
    }

    /**
     * Secures the cluster with TLS on all ports, a generated CA, an admin secret and the access mode {@code enforce}.
     */
    public ThalwegClusterBuilder secure() {
        secure = true;
        return this;
    }

    /**
     * Serves the schema registry's REST API at {@link ThalwegCluster#registryUrl}. {@code client.schemas()} works
     * without it.
     */
    public ThalwegClusterBuilder registryPort() {
        return setting(ClusterLayout.REGISTRY_BIND, "");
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

    /** Adds ACLs; implies {@link #secure}. */
    public ThalwegClusterBuilder rules(AccessRule... more) {
        rules.addAll(List.of(more));
        return secure();
    }

    /**
     * Starts the brokers, and waits up to 60 s for each to become ready.
     *
     * @throws IllegalStateException if a broker fails to start; the other brokers are then stopped
     */
    public ThalwegCluster start() {
        ThalwegCluster cluster = ThalwegCluster.start(brokers, folder, secure, settings, racks);
        try {
            users.forEach(user -> cluster.client().access().createUser(user).join());
            if (!rules.isEmpty()) {
                cluster.client().access().addRules(rules).join();
            }
            return cluster;
        } catch (RuntimeException e) {
            cluster.close();
            throw new IllegalStateException(
                    "a user or an ACL was rejected: " + ThalwegException.from(e).getMessage(), e);
        }
    }
}
