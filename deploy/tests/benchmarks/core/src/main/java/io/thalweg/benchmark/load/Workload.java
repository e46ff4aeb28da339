package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Codec;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.TopicSpec;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * What a load generator does, whatever the system.
 *
 * @param kind what kind of run
 * @param topic the topic that it creates and deletes
 * @param producer settings of its producers
 * @param records what is sent
 * @param span how long
 */
public record Workload(Kind kind, TopicSpec topic, ProducerSpec producer, Records records, Span span) {

    /** Kinds of runs. */
    public enum Kind {
        /** As fast as the buffer allows. */
        PRODUCE,
        /** The same, with a tenth of the records in a second topic that is kept forever. */
        MIXED_RETENTION,
        /** Each producer has its own connections, and waits for each record before it sends the next. */
        SINGLE,
        /** At a rate, and read at the same time. */
        LATENCY,
        /** Read again and again what was just written. */
        CONSUME_HOT,
        /** Read once after the page cache was dropped; root only. */
        CONSUME_COLD,
        /** Read single partitions of many after the page cache was dropped; root only. */
        CONSUME_ONE_COLD,
        /** Read a few seconds behind a saturated producer. */
        CONSUME_BEHIND,
        /** Wait for records that never come. */
        CONSUME_IDLE,
        /** Kill a broker that leads partitions and not the metadata. */
        KILL_LEADER,
        /** Kill the broker that leads the metadata. */
        KILL_CONTROLLER,
        /** Kill a broker with a large log and start it again. */
        RESTART,
        /** Write more than is kept, then delete it. */
        DAY,
        /** Consume, produce and commit in small transactions. */
        TRANSACTIONS,
        /** Consume and produce with Thalweg's listener, in transactions. */
        LISTEN_EXACTLY_ONCE,
        /** The same without transactions. */
        LISTEN_AT_LEAST_ONCE,
        /** Read a backlog as a queue, and do nothing with the records. */
        QUEUE,
        /** The same, with a wait of 5 ms for each record. */
        QUEUE_WITH_WORK,
        /** Write a fixed volume, and measure the files of the brokers. */
        STORED,
        /** Create many partitions, leave them idle, kill a broker, and start it again. */
        SCALE,
        /** Write with and without uploads to a bucket, and read from the bucket. */
        TIER_TRANSFER,
        /** Upload many segments, measure the heap of a broker, and restart it. */
        TIER_SEGMENTS,
        /** Read the latest records of random keys. */
        LOOKUP,
        /** Append to keys, if they have the expected versions. */
        CONDITIONAL_APPEND,
        /** Like {@link #PRODUCE}, for a comparison with {@link #INDEXED_PRODUCE}. */
        UNINDEXED_PRODUCE,
        /** Like {@link #PRODUCE}, until the key index has all records. */
        INDEXED_PRODUCE,
        /** Like {@link #LOOKUP}, with 100 keys in each call. */
        MULTI_LOOKUP,
        /** Like {@link #CONDITIONAL_APPEND}, with 20 calls of each thread in flight. */
        ASYNC_APPEND,
        /** Commit transactions of one record. */
        SINGLE_TRANSACTIONS,
        /** Like {@link #QUEUE}, without prefetching. */
        QUEUE_CALLS,
        /** Like {@link #LATENCY}, beside consumers that read as fast as they can. */
        BUSY_LATENCY,
        /** In Node.js, wait for each record before the next is sent. */
        NODE_SEND,
        /** The same with 1,000 records at a time. */
        NODE_SEND_BULK,
        NODE_CONSUME,
        NODE_WORK,
        COMMAND_PRODUCE,
        COMMAND_PRODUCE_JSON,
        COMMAND_CONSUME,
        COMMAND_CONSUME_JSON,
        /** Create a backup in a directory, verify it, and restore it. */
        BACKUP,
        MIRROR,
        TOPIC_COPY,
        /** Do nothing. */
        IDLE;

        /** Whether its topic must find records by key. */
        public boolean needsKeyIndex() {
            return isLookup() || this == CONDITIONAL_APPEND || this == ASYNC_APPEND || this == INDEXED_PRODUCE;
        }

        public boolean isLookup() {
            return this == LOOKUP || this == MULTI_LOOKUP;
        }

        public boolean isNode() {
            return name().startsWith("NODE_");
        }

        public boolean isRecordCommand() {
            return name().startsWith("COMMAND_");
        }

        /** Whether it needs Thalweg's client. */
        public boolean needsListener() {
            return this == LISTEN_EXACTLY_ONCE || this == LISTEN_AT_LEAST_ONCE;
        }

        /** Whether it leaves the cluster without a broker, or with a restarted one. */
        public boolean killsBroker() {
            return this == KILL_LEADER
                    || this == KILL_CONTROLLER
                    || this == RESTART
                    || this == SCALE
                    || this == TIER_SEGMENTS;
        }

        /** Whether it enables tiered storage, which cannot be undone. */
        public boolean needsTiering() {
            return this == TIER_TRANSFER || this == TIER_SEGMENTS;
        }

        /** Whether it runs consume-transform-produce loops or the workers of a queue. */
        public boolean isLoop() {
            return this == TRANSACTIONS || this == QUEUE || this == QUEUE_WITH_WORK || needsListener();
        }
    }

    /**
     * What is sent.
     *
     * @param bytes of a value
     * @param keys number of different keys, 0 for records without a key
     * @param producers or loops or workers that run at the same time, a thread each
     * @param perSecond rate of all, 0 for none
     * @param totalBytes written before a consumer, a loop or a restart is measured, or in a day
     * @param idlePartitions of another topic that nobody uses
     */
    public record Records(int bytes, int keys, int producers, int perSecond, long totalBytes, int idlePartitions) {}

    /**
     * How long.
     *
     * @param leadInSeconds of load before the measurement
     * @param seconds of the measurement
     * @param restSeconds after a saturated write, in which the deferred work of the store is counted
     */
    public record Span(int leadInSeconds, int seconds, int restSeconds) {
        public Span(int leadInSeconds, int seconds) {
            this(leadInSeconds, seconds, 0);
        }

        /** The rest continues while the store is busy, up to this time. */
        public int maxRestSeconds() {
            return DeferredWork.MAX_RESTS * restSeconds;
        }
    }

    /** Returns the same workload with another volume of data. */
    public Workload withTotalBytes(long totalBytes) {
        Records scaled = new Records(
                records.bytes, records.keys, records.producers, records.perSecond, totalBytes, records.idlePartitions);
        return new Workload(kind, topic, producer, scaled, span);
    }

    /** Returns the words that {@link #of} reads. */
    List<String> words() {
        return List.of(
                "kind=" + kind,
                "topic=" + topic.name(),
                "partitions=" + topic.partitions(),
                "replicas=" + topic.replicas(),
                "durability=" + topic.durability(),
                "retention=" + topic.retentionBytes(),
                "batch=" + producer.batchBytes(),
                "linger=" + producer.lingerMillis(),
                "codec=" + producer.codec(),
                "bytes=" + records.bytes,
                "keys=" + records.keys,
                "producers=" + records.producers,
                "rate=" + records.perSecond,
                "total=" + records.totalBytes,
                "idle=" + records.idlePartitions,
                "lead-in=" + span.leadInSeconds,
                "seconds=" + span.seconds,
                "rest=" + span.restSeconds);
    }

    /** Splits {@code name=value} words. */
    static Map<String, String> settings(String... words) {
        return Arrays.stream(words)
                .map(word -> word.split("=", 2))
                .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    }

    static Workload of(Map<String, String> settings) {
        Word word = name -> Objects.requireNonNull(settings.get(name), name);
        return new Workload(
                Kind.valueOf(word.text("kind")),
                new TopicSpec(
                        word.text("topic"),
                        word.number("partitions"),
                        word.number("replicas"),
                        Durability.valueOf(word.text("durability")),
                        Long.parseLong(word.text("retention"))),
                new ProducerSpec(word.number("batch"), word.number("linger"), Codec.valueOf(word.text("codec"))),
                new Records(
                        word.number("bytes"),
                        word.number("keys"),
                        word.number("producers"),
                        word.number("rate"),
                        Long.parseLong(word.text("total")),
                        word.number("idle")),
                new Span(word.number("lead-in"), word.number("seconds"), word.number("rest")));
    }

    /** A setting by its name. */
    private interface Word {
        String text(String name);

        default int number(String name) {
            return Integer.parseInt(text(name));
        }
    }
}
