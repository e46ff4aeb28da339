package io.thalweg.benchmark.plan;

import io.thalweg.benchmark.driver.Codec;
import io.thalweg.benchmark.driver.Durability;
import io.thalweg.benchmark.driver.ProducerSpec;
import io.thalweg.benchmark.driver.TopicSpec;
import io.thalweg.benchmark.load.Workload.Kind;
import io.thalweg.benchmark.load.Workload.Records;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The scenarios of Node.js, the commands and single calls, each with a small and a large input. */
final class Interfaces {
    private static final int SMALL = 100;
    private static final int KB = 1_000;
    private static final int MILLION = 1_000_000;
    private static final int CALLERS = 16;
    private static final int QUICK_DIVISOR = 10;
    private static final ProducerSpec FILL = new ProducerSpec(64 << 10, 5, Codec.NONE);
    private static final ProducerSpec AT_ONCE = new ProducerSpec(16 << 10, 0, Codec.NONE);

    private final List<Scenario> scenarios = new ArrayList<>();
    private final boolean quick;

    private Interfaces(boolean quick) {
        this.quick = quick;
    }

    static List<Scenario> scenarios(boolean quick) {
        Interfaces all = new Interfaces(quick);
        all.programs();
        all.calls();
        return all.scenarios;
    }

    private void programs() {
        program("node-send", Section.NODE, Kind.NODE_SEND, 100, 3_000);
        program("node-send-bulk", Section.NODE, Kind.NODE_SEND_BULK, 1_000, MILLION / 2);
        program("node-consume", Section.NODE, Kind.NODE_CONSUME, 1_000, MILLION);
        program("node-work", Section.NODE, Kind.NODE_WORK, 1_000, 50_000);
        program("command-produce", Section.COMMANDS, Kind.COMMAND_PRODUCE, 1_000, MILLION);
        program("command-produce-json", Section.COMMANDS, Kind.COMMAND_PRODUCE_JSON, 1_000, MILLION);
        program("command-consume", Section.COMMANDS, Kind.COMMAND_CONSUME, 1_000, MILLION);
        program("command-consume-json", Section.COMMANDS, Kind.COMMAND_CONSUME_JSON, 1_000, MILLION);
        program("backup", Section.COPIES, Kind.BACKUP, 10_000, MILLION);
        program("mirror", Section.COPIES, Kind.MIRROR, 10_000, MILLION);
        program("topic-copy", Section.COPIES, Kind.TOPIC_COPY, 10_000, MILLION);
    }

    private void program(String name, Section section, Kind kind, long small, long large) {
        sized(name + "-small", section, kind, small);
        sized(name + "-large", section, kind, quick ? large / QUICK_DIVISOR : large);
    }

    private void sized(String name, Section section, Kind kind, long count) {
        boolean copies = section == Section.COPIES;
        int bytes = copies ? KB : SMALL;
        Records records = new Records(bytes, 0, 1, 0, count * bytes, 0);
        String title = String.format(Locale.ROOT, "%,d records", count);
        scenarios.add(new Scenario(name, title, section, kind, topic(12, copies ? 1 : 3), FILL, records, null));
    }

    private void calls() {
        for (int callers : List.of(1, CALLERS)) {
            Records records = new Records(SMALL, 0, callers, 0, 0, 0);
            String title = "transactions of one record, " + callers + " at a time";
            call("one-transaction-" + callers, title, Section.CALLS, Kind.SINGLE_TRANSACTIONS, records);
        }
        for (int callers : List.of(1, CALLERS)) {
            Records records = new Records(SMALL, 0, callers, 0, 100_000L * SMALL, 0);
            String title = "jobs without prefetching, " + callers + " at a time";
            call("one-job-" + callers, title, Section.CALLS, Kind.QUEUE_CALLS, records);
        }
        for (int consumers : List.of(2, CALLERS)) {
            Records records = new Records(KB, 0, consumers, 100, 10_000L * KB, 0);
            call("send-beside-" + consumers, consumers + " consumers", Section.BUSY, Kind.BUSY_LATENCY, records);
        }
    }

    private void call(String name, String title, Section section, Kind kind, Records records) {
        scenarios.add(new Scenario(name, title, section, kind, topic(3, 3), AT_ONCE, records, null));
    }

    private static TopicSpec topic(int partitions, int replicas) {
        return new TopicSpec("", partitions, replicas, Durability.FSYNC, 0);
    }
}
