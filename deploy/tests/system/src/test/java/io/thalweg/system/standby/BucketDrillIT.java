package io.thalweg.system.standby;

import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.broker.bucket.Buckets;
import io.thalweg.broker.tier.Catalog;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.cli.backup.CutId;
import io.thalweg.cli.backup.StoredCuts;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.access.NewUser;
import io.thalweg.client.api.access.rule.AccessRule;
import io.thalweg.client.api.access.rule.Operation;
import io.thalweg.client.api.access.rule.Resource;
import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.admin.statistics.PartitionTiers;
import io.thalweg.client.api.consumer.Consumer;
import io.thalweg.client.api.producer.Compression;
import io.thalweg.client.api.producer.ProducerRecord;
import io.thalweg.client.api.schema.SchemaDefinition;
import io.thalweg.client.api.schema.SchemaType;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.harness.ReleaseOnly;
import io.thalweg.objectstore.ObjectStore;
import io.thalweg.system.chaos.bucket.SeaweedServer;
import io.thalweg.system.chaos.cluster.BrokerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Brokers with a continuous backup are killed under the load of a {@link Bank} and its {@link BackOffice}. The
 * manual's commands restore them from SeaweedFS into a new cluster, in which the applications continue.
 */
final class BucketDrillIT {

    private static final Duration MAX_WINDOW = Duration.ofSeconds(60);
    private static final int HISTORY_PARTITIONS = 2;
    private static final int RECORD_BYTES = 100_000;
    private static final int RANGE_RECORDS = 500;

    /** A larger history has one replica, which shortens its import, and is checked in samples. */
    private static final int SMALL_HISTORY_RECORDS = 10_000;

    private static final int OTHER_PARTITIONS = HISTORY_PARTITIONS + Bank.TOPICS.size() * Bank.PARTITIONS + 3;
    private static final SchemaDefinition SCHEMA = new SchemaDefinition(SchemaType.AVRO, "\"string\"");
    private static final AccessRule RULE = AccessRule.allow("auditor", Operation.READ, Resource.topic("entries"));

    /** @param cuts how many cuts are stored under the full load */
    private record Plan(
            int partitions, int historyRecords, int cuts, int brokers, String compiler, String javaOptions) {}

    /**
     * @param worstWindow the highest age of the newest cut in the bucket, under the load
     * @param previousCut the queues of the newest cut were read after this time
     */
    private record Loss(Instant time, Duration worstWindow, Instant previousCut) {}

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void shouldRestoreALostClusterFromItsBucket() throws IOException {
        drill(new Plan(
                20, 30, 2, 1, "quick", "-Xmx384m -Dthalweg.tier.segment.bytes=524288 -Dthalweg.tier.pass.millis=100"));
    }

    @Test
    @ReleaseOnly("measures three brokers with 1,000 partitions and the default intervals")
    void shouldLoseAtMostAMinuteOfAThousandPartitions() throws IOException {
        int records = Math.toIntExact(Long.getLong("drill.history.mb", 1_000) * 1_000_000 / RECORD_BYTES);
        drill(new Plan(1_000, records, 4, 3, "full", "-Xmx1g"));
    }

    private void drill(Plan plan) throws IOException {
        SeaweedServer.assumeInstalled();
        try (var server = new SeaweedServer(directory.resolve("seaweedfs"));
                var sites = new Sites(directory, plan.brokers(), plan.brokers())) {
            sites.secure();
            sites.setBrokerVariable("THALWEG_COMPILER", plan.compiler());
            sites.setBrokerVariable("THALWEG_JAVA_OPTS", plan.javaOptions());
            sites.setVariable("AWS_ENDPOINT_URL_S3", "http://127.0.0.1:" + server.port());
            sites.setVariable("AWS_EC2_METADATA_DISABLED", "true");
            sites.setVariable("AWS_ACCESS_KEY_ID", SeaweedServer.KEY);
            sites.setVariable("AWS_SECRET_ACCESS_KEY", SeaweedServer.SECRET);
            sites.source.heal();
            ObjectStore bucket = server.connect(Sites.documented("thalweg backup enable s3://logs/production")
                    .get(2));
            sites.await("the start of the brokers", sites.source::areReady);
            sites.runDocumented("thalweg backup enable s3://logs/production", sites.source);
            BankAudit.createTopics(sites);
            TierStore store = Buckets.adapt(bucket);
            var cuts = new StoredCuts(store, Catalog.tierIds(store).get(0));
            writeHistory(sites, plan, cuts);
            Process bank = BankAudit.openBank(sites);
            var office = new BackOffice(sites.connect(sites.source), plan.partitions() - OTHER_PARTITIONS);
            Loss loss;
            try (office) {
                loss = destroy(sites, plan, cuts, office);
                bank.destroyForcibly();
            }
            sites.standby.heal();
            sites.await("the start of the new brokers", sites.standby::areReady);
            Map<String, Long> objects = bucket.list("");
            restore(sites, plan, loss, office);
            Map<String, Long> afterward = new TreeMap<>(bucket.list(""));
            // The restore's marks stay until the new cluster has copied the segments.
            afterward.keySet().removeIf(key -> key.startsWith("attached/"));
            assertThat(afterward).as("the old location").isEqualTo(objects);
            assertThat(sites.standby.alarms()).isEmpty();
        }
    }

    /** Writes faster than the brokers can upload, up to a backlog of 500 MB, and lets the backup catch up. */
    private static void writeHistory(Sites sites, Plan plan, StoredCuts cuts) {
        Instant began = Instant.now();
        var windowMillis = new LongAccumulator(Math::max, 0);
        try (ThalwegClient client = sites.connect(sites.source)) {
            client.schemas().register("entries-value", SCHEMA).join();
            client.access().createUser(NewUser.named("auditor")).join();
            client.access().addRules(List.of(RULE)).join();
            client.admin()
                    .createTopic(NewTopic.named("history")
                            .partitions(HISTORY_PARTITIONS)
                            .replicas(plan.historyRecords() > SMALL_HISTORY_RECORDS ? 1 : plan.brokers())
                            .config("local.retention.ms", "0"))
                    .join();
            var producer = client.producer(Serdes.string(), Serdes.bytes())
                    .compression(Compression.NONE)
                    .deliveryTimeout(Sites.PATIENCE)
                    .build();
            for (int from = 0; from < plan.historyRecords(); from += 100) {
                IntStream.range(from, Math.min(plan.historyRecords(), from + 100))
                        .mapToObj(number -> producer.send(ProducerRecord.of("history", "key", content(number))
                                .toPartition(number % HISTORY_PARTITIONS)))
                        .toList()
                        .forEach(CompletableFuture::join);
                // The disks need not hold the whole history.
                awaitUploads(sites, client, from - 5_000);
                observeNewest(cuts, windowMillis);
            }
            awaitUploads(sites, client, plan.historyRecords() / 2);
        }
        Instant written = Instant.now();
        sites.await(
                "a cut with the whole history",
                () -> observeNewest(cuts, windowMillis).isAfter(written));
        System.out.printf(
                Locale.ROOT,
                "bucket drill: import of %d s with a window of %.1f s at worst%n",
                Duration.between(began, written).toSeconds(),
                windowMillis.get() / 1e3);
    }

    private static void awaitUploads(Sites sites, ThalwegClient client, long records) {
        sites.await(
                "the upload of the history",
                () -> client.admin().describeTiers("history").join().values().stream()
                                .mapToLong(PartitionTiers::remoteEnd)
                                .sum()
                        >= records);
    }

    private static byte[] content(long number) {
        byte[] bytes = new byte[RECORD_BYTES];
        new SplittableRandom(number).nextBytes(bytes);
        return bytes;
    }

    private static Instant observeNewest(StoredCuts cuts, LongAccumulator ageMillis) {
        Instant newest = newestTime(cuts);
        ageMillis.accumulate(Duration.between(newest, Instant.now()).toMillis());
        return newest;
    }

    private static Instant newestTime(StoredCuts cuts) {
        return cuts.listFrom(0).stream()
                .map(CutId::time)
                .max(Instant::compareTo)
                .orElseThrow();
    }

    /** Kills all brokers when the newest cut is almost as old as any has been. */
    private static Loss destroy(Sites sites, Plan plan, StoredCuts cuts, BackOffice office) {
        NavigableMap<Instant, Duration> ages = new TreeMap<>();
        Awaitility.await("cuts under load")
                .atMost(Sites.PATIENCE.multipliedBy(2))
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(250))
                .until(() -> {
                    Instant newest = newestTime(cuts);
                    Duration age = Duration.between(newest, Instant.now());
                    ages.put(newest, age);
                    return ages.size() > plan.cuts()
                            && age.plusSeconds(1)
                                            .compareTo(Collections.min(
                                                    ages.headMap(newest).values()))
                                    > 0
                            && office.hasWorkedBefore(ages.lowerKey(newest));
                });
        sites.source.all().forEach(BrokerProcess::kill);
        return new Loss(Instant.now(), Collections.max(ages.values()), ages.lowerKey(ages.lastKey()));
    }

    private static void restore(Sites sites, Plan plan, Loss loss, BackOffice office) throws IOException {
        Instant began = Instant.now();
        sites.runDocumented("thalweg backup enable s3://logs/restored", sites.standby);
        String output = sites.runDocumented("thalweg backup restore s3://logs/", sites.standby);
        Duration commands = Duration.between(began, Instant.now());
        Matcher reported = Pattern.compile("restored the state of (\\S+Z)").matcher(output);
        assertThat(reported.find()).as(output).isTrue();
        assertThat(output).contains("are attached").doesNotContain("replayed");
        Instant time = Instant.parse(reported.group(1));
        Duration window = Duration.between(time, loss.time());
        try (ThalwegClient client = sites.connect(sites.standby)) {
            long records = office.checkRecords(client, time);
            List<Bank.Entry> entries = BankAudit.consistentEntries(client);
            Instant restarted = Instant.now();
            office.checkQueue(client, loss.previousCut());
            BankAudit.continueOn(sites, client, entries);
            Duration duration = commands.plus(Duration.between(restarted, Instant.now()));
            System.out.printf(
                    Locale.ROOT,
                    "%sbucket drill: %d partitions, %d MB of history, %d recent records checked; window %.1f s at the loss and %.1f s at worst; commands %.1f s; applications caught up after %.1f s%n",
                    output,
                    plan.partitions(),
                    (long) plan.historyRecords() * RECORD_BYTES / 1_000_000,
                    records,
                    window.toMillis() / 1e3,
                    loss.worstWindow().toMillis() / 1e3,
                    commands.toMillis() / 1e3,
                    duration.toMillis() / 1e3);
            assertThat(List.of(window, loss.worstWindow(), Duration.between(loss.previousCut(), loss.time())))
                    .allMatch(each -> each.compareTo(MAX_WINDOW) <= 0);
            assertThat(client.schemas().find("entries-value", SCHEMA).join().version())
                    .isEqualTo(1);
            assertThat(client.access().listUsers().join())
                    .anyMatch(user -> user.name().equals("auditor"));
            assertThat(client.access().listRules().join()).containsExactly(RULE);
            checkHistory(client, plan);
        }
    }

    /** Reads ranges that are spread evenly over the history. They cover it if it has at most 1 GB. */
    private static void checkHistory(ThalwegClient client, Plan plan) {
        int end = plan.historyRecords() / HISTORY_PARTITIONS;
        int stride = RANGE_RECORDS * Math.max(1, plan.historyRecords() / SMALL_HISTORY_RECORDS);
        try (var reader = client.consumer(Serdes.string(), Serdes.bytes()).build()) {
            for (int index = 0; index < HISTORY_PARTITIONS; index++) {
                var partition = new TopicPartition("history", index);
                reader.assign(List.of(partition));
                for (int to = end; to > 0; to -= stride) {
                    checkRange(reader, partition, Math.max(0, to - RANGE_RECORDS), to);
                }
                checkRange(reader, partition, 0, 1);
            }
        }
    }

    private static void checkRange(Consumer<String, byte[]> reader, TopicPartition partition, long from, long to) {
        var next = new AtomicLong(from);
        reader.seek(partition, Position.offset(from));
        Awaitility.await("the history of " + partition + " from " + from)
                .atMost(Sites.PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    for (var record : reader.poll(Duration.ofSeconds(1))) {
                        assertThat(record.offset()).isEqualTo(next.getAndIncrement());
                        long number = record.offset() * HISTORY_PARTITIONS + partition.partition();
                        assertThat(Arrays.equals(record.value(), content(number)))
                                .as("record %d of the history", number)
                                .isTrue();
                    }
                    return next.get() >= to;
                });
    }
}
