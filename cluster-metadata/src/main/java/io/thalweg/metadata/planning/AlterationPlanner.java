package io.thalweg.metadata.planning;

import io.thalweg.metadata.apply.Applied;
import io.thalweg.metadata.apply.CommandApply;
import io.thalweg.metadata.command.Command;
import io.thalweg.metadata.command.CommandReply;
import io.thalweg.metadata.command.GrowthTerms;
import io.thalweg.metadata.command.RejectionReason;
import io.thalweg.metadata.image.ClusterImage;
import io.thalweg.metadata.model.BrokerId;
import io.thalweg.metadata.model.FeatureLevel;
import io.thalweg.metadata.model.KeyMark;
import io.thalweg.metadata.model.Partition;
import io.thalweg.metadata.model.Topic;
import io.thalweg.metadata.model.TopicConfig;
import io.thalweg.metadata.model.TopicLimits;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Turns the request to change a topic into the command that does it: places added partitions, checks, and says what is
 * risky. Pure: the same image, request and seed give the same plan. The state machine checks again, on its own image.
 */
public final class AlterationPlanner {

    private final ClusterImage image;
    private final AlterationRequest request;
    private final Topic topic;
    private final GrowthTerms terms;

    private AlterationPlanner(ClusterImage image, AlterationRequest request, Topic topic, GrowthTerms terms) {
        this.image = image;
        this.request = request;
        this.topic = topic;
        this.terms = terms;
    }

    /**
     * Plans the change.
     *
     * @param seed decides between brokers that are equally good
     */
    public static AlterationPlan plan(ClusterImage image, AlterationRequest request, long seed) {
        Topic topic = image.topic(request.name());
        if (topic == null) {
            String message = "no topic '" + request.name() + "'";
            return refused(RejectionReason.TOPIC_NOT_FOUND, message, Map.of("topic", request.name()));
        }
        return new AlterationPlanner(image, request, topic, firstTerms(image, request, topic))
                .plan(new Placement(image, seed));
    }

    /** Plans the same change with the terms that a look at the topic's records has led to. */
    public static AlterationPlan replan(ClusterImage image, AlterationPlan.Planned first, GrowthTerms terms) {
        Command.AlterTopic command = first.command();
        var request = new AlterationRequest(first.before().name(), command.config(), command.reset(), 0);
        AlterationPlan plan = new AlterationPlanner(image, request, first.before(), terms).checked(command.added());
        if (!(plan instanceof AlterationPlan.Planned next)) {
            return plan;
        }
        Set<String> warnings = new LinkedHashSet<>(first.warnings());
        TopicRisks.ofUnorderedGrowth(first.after()).forEach(warnings::remove);
        warnings.addAll(next.warnings());
        return new AlterationPlan.Planned(next.command(), next.before(), next.after(), List.copyOf(warnings));
    }

    /** Names the counts next to the wanted one that keep the order of keys. */
    public static String nearestCounts(int has, int wanted) {
        int below = wanted / has * has;
        String counts = IntStream.of(below, below + has)
                .filter(count -> count > has && count <= TopicLimits.MAX_PARTITIONS)
                .mapToObj(Integer::toString)
                .collect(Collectors.joining(" or "));
        return "A multiple of " + has + " keeps the order" + (counts.isEmpty() ? "." : ", such as " + counts + ".");
    }

    /** The most permissive terms that the image allows. An indexed topic never grows without an order. */
    private static GrowthTerms firstTerms(ClusterImage image, AlterationRequest request, Topic topic) {
        if (!request.copiedSplits().isEmpty()) {
            return GrowthTerms.copied(request.copiedSplits());
        }
        if (image.counters().featureLevel() < FeatureLevel.KEY_ORDER
                || request.partitions() <= topic.partitions().size()) {
            return GrowthTerms.PLAIN;
        }
        if (topic.growth().mark() != KeyMark.KEYED) {
            return GrowthTerms.keyless(topic);
        }
        return topic.config().keyIndex() ? GrowthTerms.FENCED : GrowthTerms.PLAIN;
    }

    private AlterationPlan plan(Placement placement) {
        int has = topic.partitions().size();
        int wanted = request.partitions() == 0 ? has : request.partitions();
        if (wanted < has || wanted > TopicLimits.MAX_PARTITIONS) {
            String message = "topic '" + topic.name() + "' has " + has + " partitions and can have up to "
                    + TopicLimits.MAX_PARTITIONS + ", but not " + wanted
                    + (wanted < has ? ": partitions cannot be removed" : "");
            return refused(RejectionReason.INVALID_REQUEST, message, Map.of("topic", topic.name()));
        }
        if (terms.kind() == GrowthTerms.Kind.FENCED && wanted % has != 0) {
            String message = "topic '" + topic.name() + "' cannot get more partitions with " + TopicConfig.KEY_INDEX
                    + "=true, unless their number is multiplied. " + nearestCounts(has, wanted);
            return refused(RejectionReason.INVALID_CONFIG, message, Map.of("key", TopicConfig.KEY_INDEX));
        }
        if (!request.placement().isEmpty()) {
            String message = (wanted - has) + " partitions are added to topic '" + topic.name() + "', but "
                    + request.placement().size() + " are placed";
            return request.placement().size() == wanted - has
                    ? checked(request.placement())
                    : refused(RejectionReason.INVALID_REQUEST, message, Map.of("topic", topic.name()));
        }
        int replicas = replicas();
        if (wanted > has && replicas > placement.brokers()) {
            String message = "new partitions need " + replicas + " replicas, like the topic's existing partitions, but "
                    + placement.shortage();
            Map<String, String> details =
                    Map.of("wanted", Integer.toString(replicas), "active", Integer.toString(placement.brokers()));
            return refused(RejectionReason.NOT_ENOUGH_BROKERS, message, details);
        }
        return checked(wanted == has ? List.of() : placement.place(wanted - has, replicas));
    }

    private int replicas() {
        return topic.partitions().stream()
                .map(image::partition)
                .filter(Objects::nonNull)
                .mapToInt(Partition::fewestReplicas)
                .min()
                .orElse(1);
    }

    /** Applies the command to the image at hand, which refuses whatever the state machine would refuse. */
    private AlterationPlan checked(List<List<BrokerId>> added) {
        Command.AlterTopic command = new Command.AlterTopic(
                topic.id(),
                topic.version(),
                request.config(),
                request.reset(),
                topic.partitions().size(),
                added,
                terms);
        Applied applied = CommandApply.apply(image, command, image.index() + 1);
        if (applied.reply() instanceof CommandReply.Rejected rejected) {
            return new AlterationPlan.Refused(TopicPlanner.ofChosenPlacement(rejected));
        }
        Topic after = applied.image().topic(topic.id());
        if (after == null) {
            throw new IllegalStateException("an accepted change left no topic " + topic.id());
        }
        List<String> warnings = new ArrayList<>(
                IneffectiveSettings.warnings(image, request.config().keySet()));
        warnings.addAll(TopicRisks.ofChange(image, topic, after));
        if (terms.kind() == GrowthTerms.Kind.PLAIN && !added.isEmpty()) {
            warnings.addAll(TopicRisks.ofUnorderedGrowth(after));
        }
        warnings.addAll(TopicRisks.ofPlacement(image, after.config(), added));
        // With a unit a number can be too long to be read back from a snapshot. The state machine must go on taking it,
        // as that of feature level 1 does, so it is kept out here.
        return TopicConfig.parse(after.config().toMap())
                .fold(
                        same -> new AlterationPlan.Planned(command, topic, after, warnings),
                        problem -> refused(
                                RejectionReason.INVALID_CONFIG,
                                problem.key() + " is too large; -1 means no limit",
                                Map.of("key", problem.key(), "nearest", problem.nearest())));
    }

    private static AlterationPlan refused(RejectionReason reason, String message, Map<String, String> details) {
        return new AlterationPlan.Refused(new CommandReply.Rejected(reason, message, details));
    }
}
