package io.thalweg.system.doors.rig;

import io.grpc.Status;
import io.thalweg.broker.net.certificate.IssuedCertificate;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.client.api.access.CreatedToken;
import io.thalweg.client.api.access.NewToken;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.security.Credentials;
import io.thalweg.client.api.security.Tls;
import io.thalweg.proto.v1.MetadataUpdate;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import io.thalweg.system.chaos.cluster.BrokerSet;
import io.thalweg.system.chaos.load.Topic;
import io.thalweg.system.chaos.network.Address;
import io.thalweg.system.chaos.network.Listener;
import io.thalweg.system.chaos.network.NetworkKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Three broker processes on loopback, founded with TLS, an admin secret and OIDC. Used by one thread. */
public final class SecuredCluster implements AutoCloseable {
    private final SecurityFiles files;
    private final KeyServer keyServer;
    private final BrokerSet brokers;
    private final List<Stub> stubs;
    private final ThalwegClient admin;
    private final Verdict firstAnswer;
    private final List<String> names = new ArrayList<>();
    private final List<String> secrets = new ArrayList<>();

    public SecuredCluster(Path folder) throws IOException, GeneralSecurityException {
        files = new SecurityFiles(folder.resolve("security"));
        secrets.add(files.adminSecret());
        keyServer = new KeyServer(files);
        brokers = onLoopback(folder);
        for (BrokerProcess broker : brokers.all()) {
            files.variables().forEach(broker::setVariable);
            keyServer.variables().forEach(broker::setVariable);
        }
        JdkTls anonymous = new JdkTls(files.authority(), null);
        BrokerSet started = brokers;
        stubs = brokers.all().stream()
                .map(broker -> new Stub(anonymous, started.address(broker.id(), Listener.CLIENT)))
                .toList();
        try {
            brokers.heal();
            firstAnswer = firstAnswer(anonymous, brokers.address(1, Listener.CLIENT));
            Timing.await("ready brokers; logs are in " + folder, brokers::areReady);
            admin = client(files.admin());
        } catch (RuntimeException e) {
            brokers.close();
            keyServer.close();
            throw e;
        }
    }

    /** Three brokers without any security, not started yet. */
    public static BrokerSet onLoopback(Path folder) {
        return BrokerSet.of(
                Path.of("../../..").toAbsolutePath().normalize(), folder, "6s", BrokerSet.SIZE, NetworkKind.LOOPBACK);
    }

    /** The sum of the series that begin like this; there must be one. */
    public static double metric(BrokerProcess broker, String series) {
        return broker.metrics()
                .lines()
                .filter(line -> line.startsWith(series))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .reduce(Double::sum)
                .orElseThrow(() -> new AssertionError(broker + " has no metric " + series));
    }

    private static Verdict firstAnswer(JdkTls tls, Address address) {
        Timing.await("an open client port", () -> tls.isAdmitted(address));
        List<Verdict> answers = new ArrayList<>();
        try (Stub stub = new Stub(tls, address)) {
            Timing.await("an answer", () -> {
                Verdict verdict = stub.ask("GetMetadata", null, "");
                return verdict.code() != Status.Code.UNAVAILABLE && answers.add(verdict);
            });
        }
        return answers.get(0);
    }

    /** What a caller without a credential got who asked from the moment at which the brokers were started. */
    public Verdict firstAnswer() {
        return firstAnswer;
    }

    public SecurityFiles files() {
        return files;
    }

    public KeyServer keyServer() {
        return keyServer;
    }

    public BrokerSet brokers() {
        return brokers;
    }

    /** Of broker 1. */
    public Address port(Listener listener) {
        return brokers.address(1, listener);
    }

    /** To the client port of broker 1, without a certificate. */
    public Stub stub() {
        return stub(1);
    }

    public Stub stub(int broker) {
        return stubs.get(broker - 1);
    }

    /** To the leader of the first partition. */
    public Stub leaderOf(Topic topic) {
        return stub(admin.admin()
                .describeTopic(topic.name())
                .join()
                .partitions()
                .get(0)
                .leader());
    }

    public JdkTls showing(@Nullable IssuedCertificate certificate) {
        return new JdkTls(files.authority(), certificate);
    }

    public ThalwegClient admin() {
        return admin;
    }

    /** With TLS, without a credential. */
    public ThalwegClientBuilder builder() {
        return ThalwegClient.builder()
                .bootstrap(brokers.bootstrap())
                .tls(Tls.trusting(files.caFile()))
                .connectTimeout(Timing.LIMIT);
    }

    public ThalwegClient client(Credentials credentials) {
        return builder().credentials(credentials).connect();
    }

    /** Creates a user with a token. */
    public CreatedToken user(String name) {
        names.add(name);
        admin.access().createUser(NewUser.named(name)).join();
        return token(NewToken.of(name));
    }

    public CreatedToken token(NewToken wanted) {
        CreatedToken token = admin.access().createToken(wanted).join();
        secrets.add(token.token().substring(token.token().lastIndexOf('_') + 1));
        awaitChanges();
        return token;
    }

    /** Returns when every broker knows all changes so far: each catches up before it lists users. */
    public void awaitChanges() {
        stubs.forEach(stub -> Timing.await(
                "current metadata",
                () -> stub.ask("ListUsers", files.adminSecret(), "").isOk()));
    }

    /** Creates a topic with a partition for each broker, on which these users may do all. */
    public Topic topic(String name, String... users) {
        return topic(NewTopic.named(name).partitions(BrokerSet.SIZE), users);
    }

    public Topic topic(NewTopic topic, String... users) {
        names.add(topic.name());
        admin.admin().createTopic(topic).join();
        for (String user : users) {
            admin.access()
                    .addRules(List.of(AccessRule.allow(user, Operation.ALL, Resource.topic(topic.name()))))
                    .join();
        }
        awaitChanges();
        return new Topic(topic.name(), topic.partitions());
    }

    /** The id of a topic in protobuf's text format, once broker 1 knows it. */
    public String idOf(String topic) {
        Timing.await(
                "topic " + topic,
                () -> metadata(files.adminSecret(), "topics: '" + topic + "'").getTopicsCount() > 0);
        return Methods.literal(metadata(files.adminSecret(), "topics: '" + topic + "'")
                .getTopics(0)
                .getTopicId());
    }

    public MetadataUpdate metadata(String token, String request) {
        try {
            return MetadataUpdate.parseFrom(
                    stub().open("GetMetadata", token).send(request).answer());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Of all users and topics so far. */
    public List<String> names() {
        return List.copyOf(names);
    }

    /** The first admin secret and those of all tokens so far. */
    public List<String> secrets() {
        return List.copyOf(secrets);
    }

    @Override
    public void close() {
        stubs.forEach(Stub::close);
        admin.close();
        brokers.close();
        keyServer.close();
    }
}
