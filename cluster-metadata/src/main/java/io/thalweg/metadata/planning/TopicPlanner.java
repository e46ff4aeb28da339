package io.thalweg.metadata.planning;

import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.apply.TopicSettings;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.InvalidSetting;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicId;
import io.thalweg.metadata.model.TopicLimits;
import io.thalweg.metadata.model.TopicNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Turns the request for a topic into the command that creates it: fills in defaults, checks, places replicas and says
 * what is risky. Pure: the same image, request, id and seed give the same plan. The state machine checks again, on its
 * own image.
 */
public final class TopicPlanner {

    /** Internal topic that stores groups and their offsets. */
    public static final String COORDINATOR_TOPIC = "__coordinator";

    /** Partitions of {@link #COORDINATOR_TOPIC}; fixed, because groups are spread by hash. */
    public static final int COORDINATOR_PARTITIONS = 64;

    /** Partitions of a topic whose request names no number. */
    public static final int DEFAULT_PARTITIONS = 1;

    private static final int DEFAULT_REPLICAS = 3;

    private final ClusterImage image;
    private final TopicId id;
    private final Placement placement;
    private final List<String> warnings = new ArrayList<>();

    private TopicPlanner(ClusterImage image, TopicId id, long seed) {
        this.image = image;
        this.id = id;
        this.placement = new Placement(image, seed);
    }

    /**
     * Plans a topic for a client.
     *
     * @param id a new random id
     * @param seed decides between brokers that are equally good
     */
    public static TopicPlan plan(ClusterImage image, TopicRequest request, TopicId id, long seed) {
        TopicPlanner planner = new TopicPlanner(image, id, seed);
        planner.warnings.addAll(
                IneffectiveSettings.warnings(image, request.config().keySet()));
        return planner.plan(
                new TopicRequest(
                        request.name(),
                        request.partitions(),
                        request.replicas(),
                        request.config(),
                        request.placement()),
                false);
    }

    /**
     * Plans {@link #COORDINATOR_TOPIC}. Refused with NOT_ENOUGH_BROKERS while fewer than {@code replicas} brokers can
     * take replicas, so that a cluster that is just starting does not keep its groups on one disk for ever.
     *
     * @param replicas 3, or the number of brokers that the cluster will have if it is smaller
     */
    public static TopicPlan planCoordinator(ClusterImage image, int replicas, TopicId id, long seed) {
        // No retention: only the coordinator knows from which offset on the log contains its whole table.
        Map<String, String> keepAll = Map.of(TopicConfig.RETENTION_MS, "-1", TopicConfig.RETENTION_BYTES, "-1");
        TopicRequest request = new TopicRequest(COORDINATOR_TOPIC, COORDINATOR_PARTITIONS, replicas, keepAll);
        return new TopicPlanner(image, id, seed).plan(request, true);
    }

    /** Replicas of a topic whose request names no number. */
    public static int defaultReplicas(ClusterImage image) {
        return defaultReplicas(new Placement(image, 0));
    }

    private static int defaultReplicas(Placement placement) {
        return Math.min(DEFAULT_REPLICAS, placement.brokers());
    }

    private TopicPlan plan(TopicRequest request, boolean internal) {
        String problem = TopicNames.problem(request.name(), internal || TopicNames.isMirrorState(request.name()));
        if (problem != null) {
            return refused(RejectionReason.INVALID_NAME, problem, Map.of());
        }
        CommandReply.Rejected early = internal ? null : TopicSettings.nameRefusal(image, request.name());
        if (early != null) {
            return new TopicPlan.Refused(early);
        }
        if (image.topic(request.name()) != null) {
            String message = "topic '" + request.name() + "' exists";
            return refused(RejectionReason.TOPIC_EXISTS, message, Map.of("topic", request.name()));
        }
        int partitions = request.partitions() == 0 ? DEFAULT_PARTITIONS : request.partitions();
        if (partitions < 1 || partitions > TopicLimits.MAX_PARTITIONS) {
            String message =
                    "a topic must have from 1 to " + TopicLimits.MAX_PARTITIONS + " partitions, not " + partitions;
            return refused(RejectionReason.INVALID_REQUEST, message, Map.of());
        }
        int usable = placement.brokers();
        int replicas = request.replicas() == 0 ? defaultReplicas(placement) : request.replicas();
        if (replicas < 0 || replicas > TopicLimits.MAX_REPLICAS) {
            String message =
                    "a partition must have from 1 to " + TopicLimits.MAX_REPLICAS + " replicas, not " + replicas;
            return refused(RejectionReason.INVALID_REQUEST, message, Map.of());
        }
        if ((replicas > usable && request.placement().isEmpty()) || usable == 0) {
            String message = replicas + " replicas requested, but " + placement.shortage();
            Map<String, String> details =
                    Map.of("wanted", Integer.toString(replicas), "active", Integer.toString(usable));
            return refused(RejectionReason.NOT_ENOUGH_BROKERS, message, details);
        }
        return TopicConfig.parse(request.config())
                .fold(
                        config -> planned(request, internal, capped(config, replicas), partitions, replicas),
                        TopicPlanner::invalidConfig);
    }

    private TopicPlan planned(
            TopicRequest request, boolean internal, TopicConfig config, int partitions, int replicas) {
        CommandReply.Rejected early = TopicSettings.levelRefusal(image, request.config(), Set.of());
        if (early != null) {
            return new TopicPlan.Refused(early);
        }
        warnings.addAll(TopicRisks.ofReplicas(config, replicas));
        warnings.addAll(TopicRisks.ofValues(config));
        boolean chosen = !request.placement().isEmpty();
        List<List<BrokerId>> placed = chosen ? request.placement() : placement.place(partitions, replicas);
        warnings.addAll(TopicRisks.ofPlacement(image, config, placed));
        Command.CreateTopic command = new Command.CreateTopic(id, request.name(), internal, config.toMap(), placed);
        if (chosen) {
            return checked(command);
        }
        int racks = placement.racks(replicas);
        if (racks > 1 && racks < replicas) {
            warnings.add("There are only " + racks + " racks for " + replicas
                    + " replicas, so some partitions have two in one rack.");
        }
        return new TopicPlan.Planned(command, warnings);
    }

    /** A placement that somebody chose is applied to the image at hand, which refuses as the state machine would. */
    private TopicPlan checked(Command.CreateTopic command) {
        return CommandApply.apply(image, command, image.index() + 1).reply() instanceof CommandReply.Rejected rejected
                ? new TopicPlan.Refused(ofChosenPlacement(rejected))
                : new TopicPlan.Planned(command, warnings);
    }

    /**
     * The state machine refuses a draining broker retriably, because a second plan would avoid it. A retry cannot help
     * a request that names that broker.
     */
    static CommandReply.Rejected ofChosenPlacement(CommandReply.Rejected rejected) {
        return rejected.reason() == RejectionReason.BROKER_NOT_READY
                ? new CommandReply.Rejected(RejectionReason.BROKER_NOT_USABLE, rejected.message(), rejected.details())
                : rejected;
    }

    private TopicConfig capped(TopicConfig config, int replicas) {
        if (config.minInsyncReplicas() <= replicas) {
            return config;
        }
        warnings.add(TopicConfig.MIN_INSYNC_REPLICAS + " was lowered from " + config.minInsyncReplicas() + " to "
                + replicas + ", the number of replicas.");
        return config.withMinInsyncReplicas(replicas);
    }

    private static TopicPlan invalidConfig(InvalidSetting problem) {
        Map<String, String> details = Map.of("key", problem.key(), "nearest", problem.nearest());
        return refused(RejectionReason.INVALID_CONFIG, problem.message(), details);
    }

    private static TopicPlan refused(RejectionReason reason, String message, Map<String, String> details) {
        return new TopicPlan.Refused(new CommandReply.Rejected(reason, message, details));
    }
}
