package io.thalweg.client.fake;

import com.google.protobuf.ByteString;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.ThalwegClientBuilder;
import io.thalweg.proto.v1.BrokerInfo;
import io.thalweg.proto.v1.BrokerState;
import io.thalweg.proto.v1.ErrorReason;
import io.thalweg.proto.v1.MetadataRequest;
import io.thalweg.proto.v1.MetadataUpdate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A cluster that keeps its logs in memory and speaks the real protocol on loopback ports; tests move its leaders and
 * break its streams.
 */
public final class FakeCluster implements AutoCloseable {
    private final List<FakeBroker> brokers = new CopyOnWriteArrayList<>();
    private final Map<String, FakeTopic> topics = new TreeMap<>();
    private final List<Runnable> watchers = new CopyOnWriteArrayList<>();
    private final AtomicLong producerIds = new AtomicLong(100);
    private final FakeGroup group = new FakeGroup(this);
    private final FakeTransactions transactions = new FakeTransactions(this);
    private final FakeQueues queues = new FakeQueues();
    private final Set<String> hidden = ConcurrentHashMap.newKeySet();
    private long index = 1;
    private int coordinator = 1;
    private int lostAnswers;
    private int coordinatorRefusals;
    private int metadataLeader = 1;
    private ErrorReason coordinatorRefusal = ErrorReason.ERROR_REASON_UNSPECIFIED;
    private int createdTopics;
    private @Nullable FakeTopic lastDeleted;
    private int producerIdRefusals;
    private volatile boolean coordinatorHeldUp;
    private final AtomicInteger heldUp = new AtomicInteger();

    private FakeCluster() {}

    public static FakeCluster start(int brokers) throws Exception {
        FakeCluster cluster = new FakeCluster();
        for (int id = 1; id <= brokers; id++) {
            cluster.brokers.add(new FakeBroker(cluster, id));
        }
        return cluster;
    }

    public String bootstrap() {
        return brokers.stream().map(broker -> "127.0.0.1:" + broker.port()).collect(Collectors.joining(","));
    }

    /** The first test of a process also waits for the classes of these brokers to be loaded. */
    public ThalwegClientBuilder client() {
        return ThalwegClient.builder().bootstrap(bootstrap()).connectTimeout(Duration.ofMinutes(1));
    }

    public FakeBroker broker(int id) {
        return brokers.get(id - 1);
    }

    public void createTopic(String name, int partitions) {
        createTopic(name, partitions, Map.of());
    }

    public void createTopic(String name, int partitions, Map<String, String> config) {
        synchronized (this) {
            topics.put(name, new FakeTopic(name, new UUID(7, ++createdTopics), partitions, brokers.size(), config));
        }
        changed();
    }

    /** Adds partitions. Clients learn of them with the next change. */
    public synchronized void growSilently(String topic, int partitions) {
        Objects.requireNonNull(topics.get(topic)).grow(partitions, brokers.size());
    }

    /** Replaces all settings of the topic. */
    public void configure(String topic, Map<String, String> config) {
        synchronized (this) {
            Objects.requireNonNull(topics.get(topic)).configure(config);
        }
        changed();
    }

    /** The next changes of topics take effect, but their answers get lost with the connection. */
    public synchronized void loseAnswers(int count) {
        lostAnswers = count;
    }

    synchronized boolean losesAnswer() {
        return lostAnswers-- > 0;
    }

    /** Takes all rights on a topic, or gives them back. */
    public void hide(String topic, boolean on) {
        if (on) {
            hidden.add(topic);
        } else {
            hidden.remove(topic);
        }
        changed();
    }

    public void deleteTopic(String name) {
        synchronized (this) {
            lastDeleted = topics.remove(name);
        }
        changed();
    }

    /** Gives the topic that was deleted last its name back. */
    public void undoDeletion() {
        synchronized (this) {
            FakeTopic topic = Objects.requireNonNull(lastDeleted);
            topics.put(topic.name(), topic);
        }
        changed();
    }

    public synchronized FakePartition partition(String topic, int index) {
        return Objects.requireNonNull(topics.get(topic)).partitions().get(index);
    }

    /** Another broker leads the partition from now on; the metadata streams tell it. */
    public void moveLeader(String topic, int partition, int broker) {
        partition(topic, partition).lead(broker);
        changed();
    }

    /** As {@link #moveLeader}, but only the brokers know. */
    public void moveLeaderSilently(String topic, int partition, int broker) {
        partition(topic, partition).lead(broker);
    }

    /** Not under the lock: the group asks for it while it holds its own. */
    public void moveCoordinator(int broker) {
        moveCoordinatorSilently(broker);
        group.breakStreams();
    }

    /** As {@link #moveCoordinator}, but only the brokers know. */
    public synchronized void moveCoordinatorSilently(int broker) {
        coordinator = broker;
    }

    public synchronized void loseMetadataLeader() {
        metadataLeader = 0;
    }

    /** The next questions for the coordinator are refused. */
    public synchronized void refuseCoordinator(int count, ErrorReason reason) {
        coordinatorRefusals = count;
        coordinatorRefusal = reason;
    }

    synchronized int findCoordinator() throws Refused {
        if (coordinatorRefusals > 0) {
            coordinatorRefusals--;
            throw new Refused(coordinatorRefusal, "refused by the test");
        }
        return coordinator;
    }

    /** While it is on, the coordinator refuses all that concerns the group, and names itself as the one to ask. */
    public void holdUpCoordinator(boolean on) {
        coordinatorHeldUp = on;
    }

    /** How often the coordinator has refused because of that. */
    public int heldUp() {
        return heldUp.get();
    }

    void requireCoordinator(FakeBroker broker) throws Refused {
        if (coordinator() != broker.id()) {
            throw new Refused(ErrorReason.ERROR_REASON_NOT_COORDINATOR, "not the coordinator");
        }
        if (coordinatorHeldUp) {
            heldUp.incrementAndGet();
            throw new Refused(
                    ErrorReason.ERROR_REASON_NOT_COORDINATOR,
                    "held up by the test",
                    Map.of("host", "127.0.0.1", "port", Integer.toString(broker.port())));
        }
    }

    public int memberCount() {
        return group.memberCount();
    }

    synchronized int coordinator() {
        return coordinator;
    }

    public FakeTransactions transactions() {
        return transactions;
    }

    public FakeQueues queues() {
        return queues;
    }

    FakeGroup group() {
        return group;
    }

    /** Forgets the members of the group, as when their sessions ended. */
    public void evictMembers() {
        group.evict(new Refused(ErrorReason.ERROR_REASON_UNKNOWN_MEMBER, "evicted by the test"));
    }

    /** As when other processes join with the static ids of the members. */
    public void takeStaticIds() {
        group.evict(new Refused(
                ErrorReason.ERROR_REASON_INVALID_REQUEST,
                "another process joined with this static id",
                Map.of("staticId", "one")));
    }

    /** Not under the lock: a stream that is told has a lock of its own, and asks for this one while it holds that. */
    public void changed() {
        synchronized (this) {
            index++;
        }
        watchers.forEach(Runnable::run);
    }

    void addWatcher(Runnable watcher) {
        watchers.add(watcher);
    }

    void removeWatcher(Runnable watcher) {
        watchers.remove(watcher);
    }

    /** The next questions for a producer id are refused for good. */
    public synchronized void refuseProducerIds(int count) {
        producerIdRefusals = count;
    }

    synchronized long nextProducerId() throws Refused {
        if (producerIdRefusals > 0) {
            producerIdRefusals--;
            throw new Refused(ErrorReason.ERROR_REASON_INVALID_REQUEST, "refused by the test");
        }
        return producerIds.getAndIncrement();
    }

    synchronized FakeTopic topic(String name, ByteString id) throws Refused {
        for (FakeTopic topic : topics.values()) {
            if (topic.name().equals(name) || topic.idBytes().equals(id)) {
                if (hidden.contains(topic.name())) {
                    throw new Refused(
                            ErrorReason.ERROR_REASON_FORBIDDEN, "no such id for this user", Map.of("topicId", "7"));
                }
                return topic;
            }
        }
        throw new Refused(ErrorReason.ERROR_REASON_TOPIC_NOT_FOUND, "no such topic " + name);
    }

    /** The partition, if that broker leads it. */
    FakePartition led(int broker, FakeTopic topic, int partition) throws Refused {
        FakePartition found = topic.partitions().get(partition);
        if (found.leader() != broker) {
            FakeBroker leader = broker(found.leader());
            throw new Refused(
                    ErrorReason.ERROR_REASON_NOT_LEADER,
                    "the leader is " + found.leader(),
                    Map.of(
                            "leader", Integer.toString(found.leader()),
                            "leaderEpoch", Long.toString(found.leaderEpoch()),
                            "host", "127.0.0.1",
                            "port", Integer.toString(leader.port())));
        }
        return found;
    }

    /** The id of the broker in a rack; 0 if there is none. */
    int brokerIn(String rack) {
        return brokers.stream()
                .filter(broker -> !rack.isEmpty() && broker.rack().equals(rack))
                .mapToInt(FakeBroker::id)
                .findFirst()
                .orElse(0);
    }

    synchronized List<String> topicNames() {
        return new ArrayList<>(topics.keySet());
    }

    synchronized MetadataUpdate describe(Collection<String> wanted) {
        MetadataUpdate.Builder update = MetadataUpdate.newBuilder()
                .setClusterId("fake")
                .setMetadataIndex(index)
                .setMetadataLeader(metadataLeader);
        for (FakeBroker broker : brokers) {
            BrokerInfo.Builder info = BrokerInfo.newBuilder();
            if (broker.isDegraded()) {
                info.getDegradationBuilder().setCause("slow_disk");
            }
            update.addBrokers(info.setBrokerId(broker.id())
                    .setHost("127.0.0.1")
                    .setPort(broker.port())
                    .setState(broker.isFenced() ? BrokerState.BROKER_STATE_FENCED : BrokerState.BROKER_STATE_ACTIVE));
        }
        for (String name : wanted) {
            FakeTopic topic = topics.get(name);
            if (hidden.contains(name)) {
                update.addForbiddenTopics(name);
            } else if (topic == null) {
                update.addUnknownTopics(name);
            } else {
                update.addTopics(topic.toInfo());
            }
        }
        return update.build();
    }

    MetadataUpdate describe(MetadataRequest request) {
        return describe(request.getAllTopics() ? topicNames() : request.getTopicsList());
    }

    @Override
    public void close() {
        brokers.forEach(FakeBroker::stop);
    }
}
