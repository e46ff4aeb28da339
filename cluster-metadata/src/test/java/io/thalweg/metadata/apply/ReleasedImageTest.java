package io.thalweg.metadata.apply;

import static io.thalweg.metadata.apply.AccessFixture.bytes;
import static io.thalweg.metadata.apply.AccessFixture.life;
import static org.assertj.core.api.Assertions.assertThat;

import io.thalweg.metadata.codec.ImageCodec;
import io.thalweg.metadata.command.AccessChange;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.SchemaChange;
import io.thalweg.metadata.command.TierChange;
import io.thalweg.metadata.command.TrimProposal;
import io.thalweg.metadata.model.BackupState;
import io.thalweg.metadata.model.BrokerEpoch;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.BrokerIdentity;
import io.thalweg.metadata.model.BrokerRates;
import io.thalweg.metadata.model.BrokerSecurity;
import io.thalweg.metadata.model.CallAttempt;
import io.thalweg.metadata.model.CallResponse;
import io.thalweg.metadata.model.Degradation;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.TierLocation;
import io.thalweg.metadata.model.TierRoot;
import io.thalweg.metadata.model.TierSource;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.TopicNames;
import io.thalweg.metadata.model.UserAttempt;
import io.thalweg.metadata.model.access.AccessMode;
import io.thalweg.metadata.model.access.AccessRule;
import io.thalweg.metadata.model.access.Operation;
import io.thalweg.metadata.model.access.PatternType;
import io.thalweg.metadata.model.access.Permission;
import io.thalweg.metadata.model.access.Quota;
import io.thalweg.metadata.model.access.ResourceType;
import io.thalweg.metadata.model.access.ScramMechanism;
import io.thalweg.metadata.model.access.ScramVerifier;
import io.thalweg.metadata.model.schema.CompressedText;
import io.thalweg.metadata.model.schema.SchemaConfig;
import io.thalweg.metadata.model.schema.SchemaType;
import io.thalweg.metadata.model.schema.StoredSchema;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/**
 * Voters of a release run beside ours, and a voter whose digest differs halts. The expected numbers are what the apply
 * and codec of that release (0.1.0, unless the test names another) make of the same commands; never adjust them.
 */
final class ReleasedImageTest {

    static List<Command> rollingUpgrade() {
        ClusterFixture planner = new ClusterFixture();
        BrokerIdentity second = new BrokerIdentity(new BrokerId(2), new BrokerEpoch(2));
        return List.of(
                life(1, 1, 1, BrokerSecurity.NONE),
                life(2, 1, 2, BrokerSecurity.TLS_REQUIRED_WITH_ADMIN_SECRET),
                new Command.ActivateBroker(second),
                planner.creation("orders", 1, 2, 1),
                new Command.ReportSecurity(second, BrokerSecurity.TLS_REQUIRED),
                AccessFixture.command(planner.image(), new AccessChange.SetMode(AccessMode.OBSERVE)));
    }

    static List<Command> mixedFounding() {
        return List.of(life(1, 1, 2, BrokerSecurity.NONE), life(2, 1, 1, BrokerSecurity.NONE));
    }

    @Test
    void shouldHashAndEncodeAsTheReleaseDuringARollingUpgrade() {
        assertThat(digestAndChecksum(rollingUpgrade())).isEqualTo("111e9d10f464e269 cb362b29");
    }

    @Test
    void shouldHashAndEncodeAsTheReleaseInAClusterThatBothFound() {
        assertThat(digestAndChecksum(mixedFounding())).isEqualTo("77edd7edbe6d1d 5ca76088");
    }

    /** Release 0.2.0 introduced feature level 2. */
    @Test
    void shouldHashAndEncodeAccessAndCompactionAsTheReleaseOfFeatureLevel2() {
        ClusterFixture cluster = AccessFixture.withBrokers(1);
        cluster.accept(new Command.CreateTopic(
                new TopicId(new UUID(2, 2)),
                "accounts",
                false,
                Map.of("cleanup.policy", "compact", "min.compaction.lag.ms", "1000", "min.insync.replicas", "1"),
                List.of(List.of(new BrokerId(1)))));
        List<AccessChange> changes = List.of(
                new AccessChange.CreateUser("ann", false, false, AccessFixture.password(1)),
                new AccessChange.CreateToken(AccessFixture.token(1, "ann", 1_000, 2_000)),
                new AccessChange.AddRules(List.of(
                        AccessFixture.rule("ann", "orders", Permission.ALLOW),
                        AccessFixture.rule("ann", "accounts", Permission.DENY))),
                new AccessChange.SetQuota(new Quota("ann", 1, 2, 3)));
        changes.forEach(change -> cluster.accept(AccessFixture.command(cluster.image(), change)));

        assertThat(digestAndChecksum(cluster)).isEqualTo("7a4839e2f4bcd06f 375351c8");
    }

    /** Release 0.3.0 introduced feature level 3. */
    @Test
    void shouldHashAndEncodeTrimsTopicsAndAccessAsTheReleaseOfFeatureLevel3() {
        ClusterFixture cluster = AccessFixture.withBrokers(2, 3);
        Partition trimmed = cluster.createTopic("trimmed", 1, 1, 2);
        cluster.accept(new Command.TrimPartitions(
                cluster.identity(1), List.of(new TrimProposal(trimmed.uid(), trimmed.leaderEpoch(), 70))));
        cluster.accept(new Command.CreateTopic(
                new TopicId(new UUID(3, 3)),
                "__stamped",
                false,
                Map.of(
                        "compression.type", "zstd",
                        "message.timestamp.type", "LogAppendTime",
                        "errors.deadletterqueue.group.enable", "true",
                        "max.message.bytes", "10000000",
                        "segment.ms", "60000",
                        "min.insync.replicas", "1"),
                List.of(List.of(new BrokerId(2)))));
        var shortSalt = new ScramVerifier(ScramMechanism.SHA_256, bytes(8, 1), 4_096, bytes(32, 2), bytes(32, 3));
        List<AccessChange> changes = List.of(
                new AccessChange.CreateUser("ann", false, false, List.of(shortSalt)),
                new AccessChange.AddRules(List.of(
                        allow(ResourceType.TRANSACTIONAL_ID, Operation.WRITE),
                        allow(ResourceType.GROUP, Operation.ALTER_CONFIGS))));
        changes.forEach(change -> cluster.accept(AccessFixture.command(cluster.image(), change)));
        cluster.fence(1);

        assertThat(digestAndChecksum(cluster)).isEqualTo("c56a7f68f8e2fb4b b77bac8a");
    }

    /** Release 0.4.0 introduced feature level 4. */
    @Test
    void shouldHashAndEncodeTiersSchemasAndBrokerStatesAsTheReleaseOfFeatureLevel4() {
        ClusterFixture cluster = AccessFixture.withBrokers(3, 4);
        Partition tiered = cluster.createTopic("tiered", 1, 1, 2);
        cluster.accept(TierFixture.ENABLE);
        cluster.accept(
                TierFixture.advance(cluster.identity(1), tiered, TierFixture.uploaded(TierRoot.NONE, 10, 50), 10));
        cluster.accept(new TierChange.CommitCatalog(4).command());
        // Fixed bytes, because compressed text depends on the version of the compression library.
        var schema = new StoredSchema(
                SchemaType.AVRO, CompressedText.wrap(new byte[] {1, 2}), List.of(), new UUID(4, 4), new UUID(5, 5), 0);
        cluster.accept(SchemaFixture.register(cluster.image().schemas(), "tiered-value", schema)
                .command());
        cluster.accept(
                AccessFixture.command(cluster.image(), new AccessChange.SetQuota(new Quota("", "importer", 1, 2, 0))));
        cluster.accept(
                new Command.ConfigureGroup("readers", Map.of("consumer.session.timeout.ms", "50000"), List.of()));
        cluster.accept(new Command.SetBrokerRates(1, Map.of(BrokerRates.LEADER, 1_000_000L), List.of()));
        cluster.accept(new Command.Attempt(new CallAttempt(new UUID(6, 6), 2), new Command.Barrier()));
        cluster.accept(new Command.DegradeBroker(
                new BrokerId(1),
                Degradation.Cause.OPERATOR,
                "detail",
                cluster.image().index()));
        cluster.accept(new Command.DrainBroker(new BrokerId(3), true, true));

        assertThat(digestAndChecksum(cluster)).isEqualTo("cd5d8acc2d152906 c818c35e");
    }

    /** Release 0.5.0 introduced feature level 5. */
    @Test
    void shouldHashAndEncodeBackupsRolesAndCallResultsAsTheReleaseOfFeatureLevel5() {
        ClusterFixture cluster = AccessFixture.withBrokers(1, 5);
        cluster.accept(TierFixture.ENABLE);
        var original = new TierLocation("s3://old/path", "http://127.0.0.1:9", "region", "OLD_");
        var log = new TierSource.Log(0, new PartitionUid(7), TierFixture.uploaded(TierRoot.NONE, 10, 50), 15);
        cluster.accept(
                new TierChange.Attach(topic(7, "restored"), new TierSource(original, new UUID(8, 8), List.of(log)))
                        .command());
        cluster.accept(topic(9, TopicNames.MIRROR_FENCE));
        cluster.accept(new TierChange.SetBackup(true).command());
        cluster.accept(new TierChange.ClaimBackup(
                        new BackupState.Writer(1, "term"), cluster.image().index())
                .command());
        cluster.accept(new TierChange.CommitCut("term", 0, new BackupState.Cut(1, "cut", 201, 202)).command());
        cluster.accept(new TierChange.ReportBackup("term", "problem", false).command());
        cluster.accept(new TierChange.Move(new TierLocation("s3://new", "endpoint", "region", "NEW_")).command());
        cluster.accept(new SchemaChange.Configure("subject", 0, SchemaConfig.UNSET.withNormalize(true)).command());
        var ofRole = new AccessRule(
                "", ResourceType.TOPIC, PatternType.LITERAL, "shop", Operation.READ, Permission.ALLOW, "support");
        cluster.accept(AccessFixture.command(cluster.image(), new AccessChange.AddRules(List.of(ofRole))));
        cluster.accept(new Command.Once(
                new UserAttempt(1, new UUID(10, 10), 2),
                7,
                1,
                new CallResponse(new byte[] {1, 2}),
                new Command.Barrier()));

        assertThat(digestAndChecksum(cluster)).isEqualTo("41b8d97a77e6498b d094ce06");
    }

    private static Command.CreateTopic topic(int id, String name) {
        return new Command.CreateTopic(
                new TopicId(new UUID(id, id)),
                name,
                false,
                Map.of("min.insync.replicas", "1"),
                List.of(List.of(new BrokerId(1))));
    }

    private static AccessRule allow(ResourceType type, Operation operation) {
        return new AccessRule("ann", type, PatternType.LITERAL, "shop", operation, Permission.ALLOW);
    }

    private static String digestAndChecksum(List<Command> log) {
        ClusterFixture cluster = new ClusterFixture();
        log.forEach(cluster::apply);
        return digestAndChecksum(cluster);
    }

    private static String digestAndChecksum(ClusterFixture cluster) {
        return "%x %x".formatted(cluster.image().digest(), Arrays.hashCode(ImageCodec.encode(cluster.image())));
    }
}
