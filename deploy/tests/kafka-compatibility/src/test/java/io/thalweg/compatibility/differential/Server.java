package io.thalweg.compatibility.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.compatibility.rig.Running;
import io.thalweg.system.chaos.cluster.Patience;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntityData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.EntryData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData.OpData;
import org.apache.kafka.common.message.AlterClientQuotasResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData.DeleteAclsFilter;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.message.DescribeClientQuotasResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.awaitility.Awaitility;

/** A cluster that requires SASL and enforces ACLs. Its brokers have IDs from 1, and broker 1 always runs. */
abstract class Server implements AutoCloseable {
    /** A super user. */
    static final String ADMIN = "admin";

    /** A user who has only the ACLs that a scenario creates. */
    static final String GUEST = "guest";

    /** Stands for a connection that has not authenticated yet. */
    static final String NOBODY = "nobody";

    static final String GUEST_PASSWORD = "correct-horse-battery";

    /** The rack of every broker, if there are several. */
    static final String RACK = "a";

    private static final int SCRAM_ITERATIONS = 4096;

    /** A user whose quota is changed as a marker. The suffix hides it from all runs. */
    private static final String MARKER = "marker-run0000";

    private final int size;
    private final Set<Integer> running = new TreeSet<>();
    private final Map<Integer, Connection> ownConnections = new HashMap<>();
    private int marker = 1_000_000;

    Server(int size) {
        this.size = size;
        IntStream.rangeClosed(1, size).forEach(running::add);
    }

    abstract Socket openSocket(int broker) throws IOException;

    abstract String adminPassword();

    /** Returns when every acknowledged metadata change is in effect. */
    abstract void awaitMetadata();

    abstract void killProcess(int broker);

    abstract void stop();

    @Override
    public final void close() {
        ownConnections.values().forEach(Connection::close);
        stop();
    }

    final int size() {
        return size;
    }

    /** Kills a broker, and returns when the others have fenced it. */
    final void kill(int broker) {
        killProcess(broker);
        running.remove(broker);
        awaitBrokers();
        awaitMetadata();
    }

    /** Returns when every running broker lists exactly the running brokers. */
    final void awaitBrokers() {
        awaitEverywhere(
                "the brokers " + running,
                connection ->
                        connection.call(new MetadataRequestData(), 12, MetadataResponseData.class).brokers().stream()
                                .map(MetadataResponseBroker::nodeId)
                                .collect(Collectors.toSet())
                                .equals(running));
    }

    /** Makes a metadata change, and waits until every broker shows it. Brokers apply changes in order. */
    final void awaitMarker() {
        int rate = ++marker;
        var change = new AlterClientQuotasRequestData()
                .setEntries(List.of(new EntryData()
                        .setEntity(
                                List.of(new EntityData().setEntityType("user").setEntityName(MARKER)))
                        .setOps(List.of(
                                new OpData().setKey("producer_byte_rate").setValue(rate)))));
        Patience.await(
                "a changed marker",
                Running.LIMIT,
                () -> ownConnection(1)
                                .call(change, 1, AlterClientQuotasResponseData.class)
                                .entries()
                                .get(0)
                                .errorCode()
                        == 0);
        var query = new DescribeClientQuotasRequestData()
                .setComponents(List.of(new ComponentData().setEntityType("user").setMatch(MARKER)));
        awaitEverywhere(
                "marker " + rate,
                connection -> connection.call(query, 1, DescribeClientQuotasResponseData.class).entries().stream()
                        .anyMatch(entry -> (int) entry.values().get(0).value() == rate));
    }

    private void awaitEverywhere(String what, Predicate<Connection> condition) {
        for (int broker : running) {
            Awaitility.await(what + " on broker " + broker)
                    .pollInSameThread()
                    .pollDelay(Duration.ZERO)
                    .pollInterval((count, previous) -> Duration.ofMillis(Math.min(count, 100)))
                    .atMost(Running.LIMIT)
                    .until(() -> condition.test(ownConnection(broker)));
        }
    }

    private Connection ownConnection(int broker) {
        return ownConnections.computeIfAbsent(broker, id -> connect(ADMIN, id));
    }

    final Connection connect(String user) {
        return connect(user, 1);
    }

    final Connection connect(String user, int broker) {
        Connection connection;
        try {
            connection = new Connection(openSocket(broker));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        if (!user.equals(NOBODY)) {
            String token = "\0" + user + "\0" + (user.equals(ADMIN) ? adminPassword() : GUEST_PASSWORD);
            connection.call(new SaslHandshakeRequestData().setMechanism("PLAIN"), 1, SaslHandshakeResponseData.class);
            var login = new SaslAuthenticateRequestData().setAuthBytes(token.getBytes(StandardCharsets.UTF_8));
            var response = connection.call(login, 2, SaslAuthenticateResponseData.class);
            assertThat(response.errorCode()).as("%s", response).isZero();
        }
        return connection;
    }

    final Map<ApiKeys, Versions> advertisedApis() {
        Map<ApiKeys, Versions> apis = new EnumMap<>(ApiKeys.class);
        try (Connection connection = connect(ADMIN)) {
            connection
                    .call(new ApiVersionsRequestData(), 0, ApiVersionsResponseData.class)
                    .apiKeys()
                    .forEach(api ->
                            apis.put(ApiKeys.forId(api.apiKey()), new Versions(api.minVersion(), api.maxVersion())));
        }
        return apis;
    }

    final void createGuest() throws GeneralSecurityException {
        byte[] salt = new byte[32];
        var credential = new ScramCredentialUpsertion()
                .setName(GUEST)
                .setMechanism((byte) 1)
                .setIterations(SCRAM_ITERATIONS)
                .setSalt(salt)
                .setSaltedPassword(new ScramFormatter(ScramMechanism.SCRAM_SHA_256)
                        .saltedPassword(GUEST_PASSWORD, salt, SCRAM_ITERATIONS));
        try (Connection connection = connect(ADMIN)) {
            var request = new AlterUserScramCredentialsRequestData().setUpsertions(List.of(credential));
            var response = connection.call(request, 0, AlterUserScramCredentialsResponseData.class);
            assertThat(response.results().get(0).errorCode()).as("%s", response).isZero();
        }
        awaitMetadata();
    }

    /** Some checks accept an ACL on any topic, so an ACL that one scenario leaves would affect the others. */
    final void deleteGuestAcls() {
        var filter = new DeleteAclsFilter()
                .setPrincipalFilter("User:" + GUEST)
                .setResourceTypeFilter(ResourceType.ANY.code())
                .setResourceNameFilter(null)
                .setPatternTypeFilter(PatternType.ANY.code())
                .setHostFilter(null)
                .setOperation(AclOperation.ANY.code())
                .setPermissionType(AclPermissionType.ANY.code());
        try (Connection connection = connect(ADMIN)) {
            var request = new DeleteAclsRequestData().setFilters(List.of(filter));
            var response = connection.call(request, 3, DeleteAclsResponseData.class);
            assertThat(response.filterResults().get(0).errorCode())
                    .as("%s", response)
                    .isZero();
        }
        awaitMetadata();
    }
}
