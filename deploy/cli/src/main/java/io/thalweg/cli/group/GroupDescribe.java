package io.thalweg.cli.group;

import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Json;
import io.thalweg.cli.terminal.Table;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.cli.terminal.Words;
import io.thalweg.cli.trace.command.UnfinishedView;
import io.thalweg.client.api.Position;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.admin.Admin;
import io.thalweg.client.api.admin.Backlog;
import io.thalweg.client.api.admin.TopicSummary;
import io.thalweg.client.api.admin.group.GroupDescription;
import io.thalweg.client.api.admin.group.GroupMember;
import io.thalweg.client.api.admin.group.GroupStatus;
import io.thalweg.client.api.admin.group.HeldPartition;
import io.thalweg.client.api.admin.group.MemberStall;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code thalweg group describe}. */
@Command(name = "describe", description = "Show the members of a group, its lag and its oldest unfinished records.")
final class GroupDescribe implements Callable<Integer> {
    private final Terminal terminal;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final UnfinishedView unfinished = new UnfinishedView();

    @Parameters(paramLabel = "GROUP", description = "the group")
    private String name = "";

    GroupDescribe(Terminal terminal) {
        this.terminal = terminal;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("group-describe")) {
            GroupStatus status = QueueNames.await(
                    cluster, client.admin(), "describe", name, client.admin().describeGroupStatus(name));
            GroupDescription group = status.description();
            List<TopicSummary> topics = cluster.await(client.admin().listTopics(true));
            Map<TopicPartition, Backlog> listed = backlog(client.admin(), GroupLag.positions(group, topics));
            Map<TopicPartition, Backlog> afterFinished = backlog(client.admin(), GroupLag.finishedEnds(group, listed));
            List<GroupLag> lags = GroupLag.of(group, topics, listed).stream()
                    .map(lag -> lag.withoutFinished(group, afterFinished))
                    .toList();
            String letters = group.members().isEmpty() ? ResolvedGroup.topicOf(name, topics) : null;
            if (letters == null && lags.stream().anyMatch(lag -> lag.lag() != null && lag.lag() > 0)) {
                unfinished.load(client, terminal, output.json(), records -> records.ofGroup(name));
            }
            Map<String, @Nullable Object> json = json(status, lags);
            json.put("deadLetterTopic", letters);
            json.put("held", status.held().stream().map(GroupDescribe::json).toList());
            output.print(
                    terminal,
                    () -> unfinished.addTo(json),
                    () -> letters == null
                            ? text(status, lags) + deleted(group, listed) + unfinished.text()
                            : ResolvedGroup.explanation(letters) + "\n");
        }
        return 0;
    }

    private Map<TopicPartition, Backlog> backlog(Admin admin, Map<TopicPartition, Position> positions) {
        return positions.isEmpty() ? Map.of() : cluster.await(admin.backlog(positions));
    }

    static Map<String, @Nullable Object> json(GroupStatus status, List<GroupLag> lags) {
        GroupDescription group = status.description();
        return Json.object(
                "group", group.group(),
                "state", group.state().name().toLowerCase(Locale.ROOT),
                "coordinator", group.coordinator(),
                "members",
                        group.members().stream()
                                .map(member -> json(member, status.stalls().get(member.memberId())))
                                .toList(),
                "partitions",
                        lags.stream()
                                .map(lag -> Json.object(
                                        "topic", lag.partition().topic(),
                                        "partition", lag.partition().partition(),
                                        "committed", lag.committed(),
                                        "highWatermark", lag.highWatermark(),
                                        "lag", lag.lag(),
                                        "member", lag.member()))
                                .toList());
    }

    private static Map<String, @Nullable Object> json(GroupMember member, @Nullable MemberStall stall) {
        return Json.object(
                "memberId", member.memberId(),
                "staticId", member.staticId(),
                "clientId", member.clientId(),
                "host", member.host(),
                "memberEpoch", member.memberEpoch(),
                "partitions",
                        new TreeSet<>(member.owned())
                                .stream()
                                        .map(owned ->
                                                Json.object("topic", owned.topic(), "partition", owned.partition()))
                                        .toList(),
                "stall", stall == null ? null : json(stall));
    }

    private static Map<String, @Nullable Object> json(HeldPartition held) {
        return Json.object(
                "topic", held.partition().topic(),
                "partition", held.partition().partition(),
                "waitsFor", held.waitsFor(),
                "fence", held.fence() < 0 ? null : held.fence());
    }

    private static Map<String, @Nullable Object> json(MemberStall stall) {
        return Json.object(
                "cause", Words.of(stall.cause()), "millis", stall.duration().toMillis(), "detail", stall.detail());
    }

    static String text(GroupStatus status, List<GroupLag> lags) {
        GroupDescription group = status.description();
        var text = new StringBuilder()
                .append("group ")
                .append(group.group())
                .append(": ")
                .append(group.state().name().toLowerCase(Locale.ROOT))
                .append(", coordinator broker ")
                .append(group.coordinator())
                .append('\n');
        if (!group.members().isEmpty()) {
            Table members = Table.of("MEMBER", "CLIENT", "HOST", "EPOCH", "PARTITIONS", "STALLED");
            group.members()
                    .forEach(member -> members.row(
                            member.memberId(),
                            member.clientId(),
                            member.host(),
                            member.memberEpoch(),
                            member.owned().size(),
                            summary(status.stalls().get(member.memberId()))));
            text.append(members.text());
        }
        Table table = Table.of("TOPIC", "PARTITION", "COMMITTED", "HIGH WATERMARK", "LAG", "MEMBER");
        lags.forEach(lag -> table.row(
                lag.partition().topic(),
                lag.partition().partition(),
                lag.committed(),
                lag.highWatermark(),
                lag.lag(),
                lag.member()));
        text.append(table.text());
        for (HeldPartition held : status.held()) {
            String goal = held.fence() < 0 ? "get its fence" : "reach offset " + held.fence();
            text.append("partition %d of %s waits for partition %d to %s\n"
                    .formatted(held.partition().partition(), held.partition().topic(), held.waitsFor(), goal));
        }
        for (GroupMember member : group.members()) {
            MemberStall stall = status.stalls().get(member.memberId());
            if (stall != null) {
                text.append(advice(group.group(), member, stall));
            }
        }
        return text.toString();
    }

    /** The lag omits these records. */
    private static String deleted(GroupDescription group, Map<TopicPartition, Backlog> listed) {
        var text = new StringBuilder();
        new TreeMap<>(group.committed()).forEach((partition, committed) -> {
            Backlog backlog = listed.get(partition);
            if (backlog != null && committed.offset() < backlog.listed().logStart()) {
                text.append("offsets %d to %d of %s expired or were trimmed before the group read them\n"
                        .formatted(committed.offset(), backlog.listed().logStart() - 1, partition));
            }
        });
        return text.toString();
    }

    private static @Nullable String summary(@Nullable MemberStall stall) {
        return stall == null
                ? null
                : Words.of(stall.cause()) + " " + stall.duration().toSeconds() + "s";
    }

    private static String advice(String group, GroupMember member, MemberStall stall) {
        String detail = stall.detail().isEmpty() ? "" : " (" + Words.printable(stall.detail()) + ")";
        String remove = ", or reassign its partitions with `thalweg group remove-member " + Words.quoted(group) + " "
                + Words.quoted(member.memberId()) + "`";
        // A member with epoch 0 has never had partitions.
        return "member " + member.memberId() + " is stalled" + detail + ": restart its process"
                + (member.memberEpoch() == 0 ? "" : remove) + "\n";
    }
}
