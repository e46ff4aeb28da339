package io.thalweg.broker.app;

import io.thalweg.broker.bucket.Buckets;
import io.thalweg.broker.config.ServerSettings;
import io.thalweg.broker.log.StorageFault;
import io.thalweg.broker.runtime.tier.CatalogPass;
import io.thalweg.broker.runtime.tier.EnabledTierStore;
import io.thalweg.broker.runtime.tier.TierSettings;
import io.thalweg.broker.storage.folder.DataFolder;
import io.thalweg.broker.storage.folder.RecoveryFile;
import io.thalweg.broker.tier.BucketCopy;
import io.thalweg.broker.tier.TierFailure;
import io.thalweg.broker.tier.TierStore;
import io.thalweg.metadata.app.StoppedVoter;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.image.StoredMetadata;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.Generation;
import io.thalweg.metadata.model.PartitionId;
import io.thalweg.metadata.model.PartitionUid;
import io.thalweg.metadata.model.Voter;
import io.thalweg.metadata.model.VoterPeer;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** {@code thalweg server recover}. See docs/design/metadata.md#quorum-recovery. */
final class RecoverCommand {
    static final String USAGE = """
            Usage: thalweg server recover [--config FILE] [--set KEY=VALUE]... [--broker-id-from-hostname]
                                          [--dry-run] [--yes] [--reuse-offsets] [--rejoin] [--upgrade]
            Continues the cluster from this stopped voter after a majority of the voters is lost for good.
            Takes the broker's own settings, shows what may be lost, and asks. See docs/operations/scale.md#voters.
              --dry-run   only show what may be lost
              --yes       do not ask
              --reuse-offsets
                          leave no gap, so that new records can get the offsets of lost ones
              --rejoin    on any other broker that still has its data: let it join the recovered cluster
              --upgrade   first upgrade a data directory below format 6, for good; such data has no dry run
            """;

    static final Set<String> FLAGS = Set.of("--dry-run", "--yes", "--reuse-offsets", "--rejoin");

    private final ServerSettings settings;
    private final BrokerId self;
    private final Path directory;
    private final List<String> flags;
    private final BufferedReader in;
    private final PrintStream out;
    private final boolean isOldDirectory;

    RecoverCommand(ServerSettings settings, List<String> flags, InputStream in, PrintStream out) {
        this.settings = settings;
        this.self = settings.node().broker();
        this.directory = settings.node().dataDirectory();
        this.flags = flags;
        this.in = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        this.out = out;
        this.isOldDirectory = DataFolder.needsUpgrade(directory);
    }

    void run() throws StartRefusal {
        try {
            requireOwnDirectory();
            if (isOldDirectory) {
                confirmUpgrade();
            }
            NodeStorage storage = open();
            try {
                var voter = new StoppedVoter(settings.node().clusterId(), storage.metadata());
                if (flags.contains("--rejoin")) {
                    rejoin(storage.folder(), voter);
                } else {
                    recover(storage, voter);
                }
            } finally {
                storage.closeCleanly();
            }
        } catch (IOException | StorageFault e) {
            throw new StartRefusal(
                    "Cannot recover " + directory, e.toString(), "Check the disk, and run the command again.");
        } catch (TierFailure e) {
            throw new StartRefusal(
                    "Cannot take over the tier",
                    String.valueOf(e.getMessage()),
                    "Run the command again with the broker's access to the bucket, including its environment variables.");
        }
    }

    private void requireOwnDirectory() throws StartRefusal, IOException {
        if (DataFolder.clusterOf(directory) == null) {
            throw new StartRefusal(
                    "There is no broker's data in " + directory,
                    "The directory has no readable node.json.",
                    "Run the command on the surviving broker, as its user and with its settings.");
        }
        Path logs = directory.resolve("logs");
        String owner = Files.getOwner(Files.exists(logs) ? logs : directory).getName();
        if ("root".equals(System.getProperty("user.name")) && !owner.equals("root")) {
            throw new StartRefusal(
                    "The data in " + directory + " belongs to the user " + owner,
                    "The broker could not use files that root writes.",
                    "Run the command with `sudo -u " + owner + "`.");
        }
    }

    /** Opening an old directory upgrades it, and only an open directory shows what may be lost. */
    private void confirmUpgrade() throws StartRefusal, IOException {
        if (flags.contains("--dry-run")) {
            throw new StartRefusal(
                    "Cannot make a dry run on the old data in " + directory,
                    "This version must first upgrade it, which cannot be undone. Nothing was changed.",
                    "Make the dry run with the release that wrote the data. Or, on a copy of the directory, use"
                            + " --upgrade without --dry-run and --yes: confirm the upgrade, and decline the recovery.");
        }
        if (!settings.node().upgrade()) {
            throw new StartRefusal(
                    "Cannot use the data directory " + directory + " (UPGRADE_NEEDED)",
                    "It has a format below 6. Nothing was changed.",
                    "Stop all brokers of earlier releases, and add --upgrade. That cannot be undone; see"
                            + " docs/operations/upgrade.md#older-data.");
        }
        out.println("The data in " + directory + " is first upgraded to format 6. It cannot return to an earlier");
        out.println("release, even if the recovery is then declined, refused or unnecessary.");
        if (!agrees()) {
            throw new StartRefusal("Nothing was changed", "The upgrade was not confirmed.", "Type yes, or add --yes.");
        }
    }

    private NodeStorage open() throws StartRefusal {
        try {
            return NodeStorage.open(settings.node(), UUID::randomUUID, fault -> {});
        } finally {
            // Opening can fail before or after it has changed the format.
            if (isOldDirectory && !DataFolder.needsUpgrade(directory)) {
                out.println("Upgraded " + directory + " to format 6. Start no earlier release on it.");
            }
        }
    }

    private void recover(NodeStorage storage, StoppedVoter voter) throws StartRefusal, IOException {
        Map<PartitionUid, PartitionId> logs = SurvivorPlan.partitionsOf(storage.recovered());
        StoredMetadata stored = voter.read(each -> each.id().equals(logs.getOrDefault(each.uid(), each.id())));
        Voter address = VoterStart.ownVoter(settings);
        if (address == null || stored.image().broker(self) == null) {
            throw new StartRefusal(
                    "Broker " + self + " cannot continue the cluster",
                    address == null
                            ? "It has no fixed peer port and Raft port."
                            : "Only voters store the metadata, and " + storage.metadata()
                                    + " has none that lists this broker.",
                    "Run the command on a voter. If no voter is left, restore a backup into a new cluster.");
        }
        if (isSoleVoter(stored) && stored.complete() && !isBlocked()) {
            out.println("Broker " + self + " is already the only voter, so there is nothing to recover. Start it.");
            return;
        }
        var own = new Generation(storage.folder().generation());
        new QuorumProbe().requireLost(settings, own, stored);
        int before =
                RecoveryFile.RECOVERING.read(directory).stream().findFirst().orElse(own.recoveries());
        int after = 1 + RecoveryFile.SUPERSEDED.read(directory).stream().reduce(before, Math::max);
        List<Integer> lost = Stream.concat(
                        stored.voters().stream().map(VoterPeer::brokerId),
                        RecoveryFile.LOST_VOTERS.read(directory).stream())
                .filter(id -> id != self.value())
                .distinct()
                .sorted()
                .toList();
        SurvivorPlan plan = plan(storage, stored.image(), lost, after - before);
        show(plan, lost, stored, storage);
        out.println(numbers(storage, stored).describe(plan.image()));
        if (!isConfirmed()) {
            return;
        }
        if (isBucketInUse(plan)) {
            throw new StartRefusal(
                    "The cluster is still running elsewhere",
                    "It has just written to the tier's bucket, which needs a majority of the voters.",
                    "Restore the network to those brokers, or stop them and run the command again.");
        }
        RecoveryFile.RECOVERING.write(directory, List.of(before));
        RecoveryFile.LOST_VOTERS.write(directory, lost);
        plan.takeBucket(System.currentTimeMillis());
        storage.beforeUsingLevel(plan.image().counters().featureLevel());
        storage.folder()
                .recordGeneration(
                        Generation.of(after, ThreadLocalRandom.current().nextInt())
                                .value());
        voter.restartFrom(numbers(storage, stored).skip(plan.image()), address);
        RecoveryFile.RECOVERING.write(directory, List.of());
        RecoveryFile.SUPERSEDED.write(directory, List.of());
        out.println("Recovered. Start broker " + self + ", and then the lost brokers with empty data directories.");
    }

    /** A cluster that this host cannot reach may still be running, and then writes a heartbeat in each interval. */
    private boolean isBucketInUse(SurvivorPlan plan) throws IOException {
        if (plan.image().tiering() == null) {
            return false;
        }
        long millis = CatalogPass.quietMillis(TierSettings.defaults(null, Duration.ZERO));
        out.println("Watching the bucket for " + millis / 1_000 + " s, in case the cluster is still running.");
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("the command was interrupted", e);
        }
        return plan.isBucketInUse();
    }

    private SurvivorNumbers numbers(NodeStorage storage, StoredMetadata stored) {
        boolean reuse = flags.contains("--reuse-offsets");
        return new SurvivorNumbers(stored.image(), self, storage.recovered(), System.currentTimeMillis(), reuse);
    }

    private boolean isSoleVoter(StoredMetadata stored) {
        return stored.voters().size() == 1 && stored.voters().get(0).brokerId() == self.value();
    }

    private boolean isBlocked() {
        return RecoveryFile.RECOVERING.exists(directory) || RecoveryFile.SUPERSEDED.exists(directory);
    }

    private SurvivorPlan plan(NodeStorage storage, ClusterImage image, List<Integer> lost, int steps) {
        var disk = new SurvivorPlan.Disk(self, storage.previousEpoch().value(), storage.store(), storage.recovered());
        TierStore bucket = EnabledTierStore.forRecovery(image, new Buckets(System.getenv())::shared);
        return new SurvivorPlan(
                image, disk, lost.stream().map(BrokerId::new).collect(Collectors.toSet()), bucket, steps);
    }

    private void show(SurvivorPlan plan, List<Integer> lost, StoredMetadata stored, NodeStorage storage) {
        out.println("Broker " + self + " becomes the only voter of cluster "
                + settings.node().clusterId() + ".");
        out.println("Lost voters:    " + lost);
        plan.describe().forEach(out::println);
        if (!stored.complete()) {
            out.println(
                    "- The end of this voter's metadata log, which is damaged or contradicts the partitions' logs.");
        }
        if (!storage.lossyPartitions().isEmpty()) {
            out.println("- The last records of " + storage.lossyPartitions().size()
                    + " partitions, after a power failure or a disk fault on this broker.");
        }
        if (RecoveryFile.SUPERSEDED.exists(directory)) {
            out.println("- Everything in the cluster that has replaced this broker's. If it exists, use --rejoin.");
        }
        out.println("- New records, if this disk fails too: they have one copy until another broker has caught up.");
        out.println();
        ServiceLoader.load(BucketCopy.Finder.class, BucketCopy.class.getClassLoader())
                .forEach(finder -> plan.compareWith(finder).forEach(out::println));
    }

    private void rejoin(DataFolder folder, StoppedVoter voter) throws StartRefusal, IOException {
        if (!RecoveryFile.SUPERSEDED.exists(directory)
                || RecoveryFile.SUPERSEDED.read(directory).contains(0)) {
            throw new StartRefusal(
                    "Broker " + self + " knows of no recovered cluster to rejoin",
                    "No broker of a later generation has rejected it, or it is already prepared.",
                    "Start this broker while the survivor is running. Use --rejoin only if it then exits.");
        }
        out.println("Broker " + self + " gives up its metadata, and keeps its logs. In partitions that already have a");
        out.println("leader, the records that this leader lacks move to " + folder.quarantine() + ".");
        if (isConfirmed()) {
            voter.leave();
            folder.forgetRegistration();
            // The enum lists SUPERSEDED last, so an interrupted command can be repeated.
            Stream.of(RecoveryFile.values()).forEach(file -> file.write(directory, List.of()));
            out.println("Prepared. Start broker " + self + ".");
        }
    }

    /** False for a dry run. */
    private boolean isConfirmed() throws StartRefusal, IOException {
        if (flags.contains("--dry-run")) {
            out.println("Dry run: nothing was changed.");
            return false;
        }
        if (!agrees()) {
            throw new StartRefusal(
                    isOldDirectory ? "The data directory was upgraded, but not recovered" : "Nothing was changed",
                    "The recovery was not confirmed.",
                    "Type yes, or add --yes.");
        }
        return true;
    }

    private boolean agrees() throws IOException {
        if (flags.contains("--yes")) {
            return true;
        }
        out.print("This cannot be undone. Type 'yes' to continue: ");
        out.flush();
        return Objects.requireNonNullElse(in.readLine(), "").strip().equals("yes");
    }
}
