package io.thalweg.cli.broker;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * A default or a limit that changes for existing applications when a feature level is finalized.
 *
 * @param name the setting, or the behavior if no setting controls it
 * @param note the consequence, or how to avoid it
 */
record LevelChange(String name, String before, String after, String note) {

    /** Every level has an entry. A test compares this table with docs/operations/upgrade.md. */
    private static final Map<Integer, List<LevelChange>> BY_LEVEL = Map.of(
            1, List.of(),
            2, List.of(),
            3,
                    List.of(
                            new LevelChange(
                                    "offsets",
                                    "with gaps",
                                    "without gaps",
                                    "A partition switches at its next election. Stored records keep their offsets."),
                            new LevelChange(
                                    "largest max.message.bytes",
                                    "8 MiB",
                                    "15 MiB",
                                    "Topics keep their current limit.")),
            4,
                    List.of(
                            new LevelChange(
                                    "session.timeout",
                                    "6s",
                                    "2s",
                                    "A broker that pauses for longer is fenced. A configured value still applies."),
                            new LevelChange(
                                    "demotion.automatic",
                                    "false",
                                    "true",
                                    "A slow broker loses its leaderships. A configured value still applies."),
                            new LevelChange(
                                    "rereplication.after",
                                    "never",
                                    "15m",
                                    "The replicas of a broker that stays down move. A configured value still applies."),
                            new LevelChange(
                                    "replicas of new partitions",
                                    "active brokers",
                                    "also down or draining brokers",
                                    "New topics get their full replication factor during an outage."),
                            new LevelChange(
                                    "memory of groups",
                                    "unlimited",
                                    "1/3 of the heap",
                                    "New groups can be rejected from 75% of the limit. Raise -Xmx to make room."),
                            new LevelChange(
                                    "memory of members, queues and transactional ids",
                                    "unlimited",
                                    "1/8 of the heap each",
                                    "New members and queues can be rejected from 75%. A new id displaces an idle one."),
                            new LevelChange(
                                    "listener.client.reconnects.per.second",
                                    "unlimited",
                                    "1000",
                                    "Addresses that keep reconnecting wait. A configured value still applies."),
                            new LevelChange(
                                    "connections of one address to a full port",
                                    "unlimited",
                                    "half",
                                    "A connection from another address replaces the newest one above that share."),
                            new LevelChange(
                                    "rate of anonymous clients without users or ACLs",
                                    "unlimited",
                                    "the default quota",
                                    "Only if a default quota is set. A quota for ANONYMOUS replaces it."),
                            new LevelChange(
                                    "replicated queue locks",
                                    "ordered records",
                                    "all records of native workers",
                                    "Each Receive waits for replication, so fetch short jobs several at a time."),
                            new LevelChange(
                                    "start of a latest queue in a topic created later",
                                    "end",
                                    "beginning",
                                    "The queue also delivers the jobs from before its first read of that topic.")),
            5,
                    List.of(new LevelChange(
                            "min.insync.replicas of __coordinator after growth from one broker",
                            "1",
                            "2",
                            "As in a cluster that began with three brokers, commits need two in-sync replicas.")),
            6,
                    List.of(
                            new LevelChange(
                                    "kafka.sendfile",
                                    "false",
                                    "true",
                                    "Kafka's Java consumers verify large batches themselves. Set it to false if they disable check.crcs."),
                            new LevelChange(
                                    "largest batch",
                                    "15 MiB",
                                    "16,000,000 bytes",
                                    "Topics keep their current limit. Any max.message.bytes is accepted."),
                            new LevelChange(
                                    "offsets after server recover and partition recover",
                                    "reused",
                                    "skipped",
                                    "New records follow a gap. --reuse-offsets leaves none."),
                            new LevelChange(
                                    "new and altered topics after server recover",
                                    "reject writes",
                                    "accept writes",
                                    "A survivor acknowledges them with one copy until another replica has caught up."),
                            new LevelChange(
                                    "partitions that move together",
                                    "10",
                                    "up to 250 per leader",
                                    "Rebuilds, decommissions and rebalances read the disks sequentially. --parallel still applies."),
                            new LevelChange(
                                    "rereplication.voters",
                                    "false",
                                    "true",
                                    "Another broker replaces a voter that stays down. A configured value still applies.")));

    /** The brokers may be newer than this command line, which must not claim that their level changes nothing. */
    static final LevelChange UNKNOWN = new LevelChange(
            "defaults and limits",
            "unknown",
            "unknown",
            "This command line is older than the level. See the upgrade notes of the brokers' version.");

    static List<LevelChange> of(int level) {
        return BY_LEVEL.getOrDefault(level, List.of(UNKNOWN));
    }

    /** Returns the levels that take effect on the way from one level to another. */
    static List<Integer> levelsBetween(int from, int to) {
        return IntStream.rangeClosed(from + 1, to).boxed().toList();
    }
}
