package io.thalweg.benchmark.load;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.thalweg.benchmark.driver.Driver;
import io.thalweg.benchmark.driver.TopicSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Measures a whole process that moves a fixed number of records, and then checks that they have arrived. */
final class ProgramRun {
    private final Driver driver;
    private final Job job;
    private final ProcessSet processes;
    private final Programs programs;
    private final TopicSpec topic;
    private final Payloads payloads;
    private final long count;
    private final Tally expected;
    private final Path directory;
    private final Path output;

    ProgramRun(Driver driver, Job job, ProcessSet processes) {
        Workload.Records records = job.workload().records();
        this.driver = driver;
        this.job = job;
        this.processes = processes;
        this.programs = job.programs();
        this.topic = job.workload().topic();
        this.payloads = new Payloads(records.bytes(), 0);
        this.count = records.totalBytes() / records.bytes();
        this.expected = Tally.of(payloads, count);
        this.directory = job.directory().resolve(topic.name());
        this.output = directory.resolve("output");
    }

    Map<Metric, Double> run() throws InterruptedException {
        try {
            Files.createDirectories(directory);
            try {
                return measure();
            } finally {
                try (Stream<Path> files = Files.walk(directory)) {
                    for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                        Files.delete(file);
                    }
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Map<Metric, Double> measure() throws IOException, InterruptedException {
        return switch (job.workload().kind()) {
            case NODE_SEND -> nodeSend("send");
            case NODE_SEND_BULK -> nodeSend("bulk");
            case NODE_CONSUME -> nodeRead("consume");
            case NODE_WORK -> nodeRead("work");
            case COMMAND_PRODUCE -> produce(false);
            case COMMAND_PRODUCE_JSON -> produce(programs.isThalweg());
            case COMMAND_CONSUME -> consume(false);
            case COMMAND_CONSUME_JSON -> consume(true);
            case BACKUP -> backup();
            case MIRROR -> mirror();
            case TOPIC_COPY -> copy();
            default -> throw new IllegalArgumentException(job.workload().kind() + " runs no program");
        };
    }

    private Map<Metric, Double> nodeSend(String mode) throws IOException, InterruptedException {
        Map<Metric, Double> results = node(mode, input(Payloads.POOL, UnaryOperator.identity()));
        expected.requireIn(driver, topic);
        return results;
    }

    private Map<Metric, Double> nodeRead(String mode) throws IOException, InterruptedException {
        fill();
        Map<Metric, Double> results = node(mode, "");
        expected.requireSame((long) printed(1), (long) printed(2));
        return results;
    }

    private Map<Metric, Double> node(String mode, String values) throws IOException, InterruptedException {
        String bootstrap = programs.isThalweg() ? job.bootstrap() : programs.otherBootstrap();
        Map<Metric, Double> results = figures(execute(
                "node",
                programs.script(),
                programs.client(),
                programs.build(),
                bootstrap,
                mode,
                topic.name(),
                count,
                values));
        results.put(Metric.RECORDS_PER_SECOND, count / printed(0));
        return results;
    }

    private double printed(int word) throws IOException {
        return Double.parseDouble(Files.readAllLines(output).getLast().split(" ", -1)[word]);
    }

    private Map<Metric, Double> produce(boolean json) throws IOException, InterruptedException {
        String file = input(count, line -> json ? "{\"value\":\"" + line.replace("\"", "\\\"") + "\"}" : line);
        Usage used = programs.isThalweg()
                ? thalweg("produce", topic.name(), "--file", file, "--input", json ? "json" : "lines")
                : kcat("-P", "-X", "enable.idempotence=true", "-l", file);
        expected.requireIn(driver, topic);
        return figures(used);
    }

    private String input(long lines, UnaryOperator<String> format) throws IOException {
        Path file = directory.resolve("input");
        try (Writer out = Files.newBufferedWriter(file)) {
            for (long record = 0; record < lines; record++) {
                out.write(format.apply(new String(payloads.value(record), US_ASCII)) + "\n");
            }
        }
        return file.toString();
    }

    private Map<Metric, Double> consume(boolean json) throws IOException, InterruptedException {
        fill();
        Usage used = programs.isThalweg()
                ? thalweg("consume", topic.name(), "--max", count, json ? List.of("-o", "json") : List.of())
                : kcat("-C", "-q", "-o", "beginning", "-c", count, json ? List.of("-J") : List.of());
        Tally found = new Tally();
        try (Stream<String> lines = Files.lines(output)) {
            lines.forEach(line -> found.add((json ? valueIn(line) : line).getBytes(US_ASCII)));
        }
        expected.requireSame(found);
        return figures(used);
    }

    /** The programs give the member different names. Only the quotation marks of a value are escaped. */
    private String valueIn(String json) {
        return json.substring(json.indexOf("{\\\"id"))
                .replace("\\\"", "\"")
                .substring(0, job.workload().records().bytes());
    }

    private Map<Metric, Double> backup() throws IOException, InterruptedException {
        fill();
        Path store = directory.resolve("store");
        Usage create = thalweg("backup", "create", store, "--topic", topic.name());
        Usage verify = execute(launcher(), "backup", "verify", store);
        Usage restore = thalweg("backup", "restore", store, "--prefix", "copy-", "--without-groups");
        checkCopy();
        Map<Metric, Double> results = figures(create.plus(verify).plus(restore));
        results.put(Metric.CREATE_CPU, perGigabyte(create));
        results.put(Metric.VERIFY_CPU, perGigabyte(verify));
        results.put(Metric.RESTORE_CPU, perGigabyte(restore));
        return results;
    }

    private Map<Metric, Double> copy() throws IOException, InterruptedException {
        fill();
        Usage used = thalweg("topic", "copy", topic.name(), "copy-" + topic.name(), "--partitions", topic.partitions());
        checkCopy();
        return figures(used);
    }

    private void checkCopy() {
        TopicSpec copy = topic.other("copy-" + topic.name(), topic.partitions());
        expected.requireIn(driver, copy);
        driver.deleteTopic(copy.name());
    }

    private Map<Metric, Double> mirror() throws IOException, InterruptedException {
        fill();
        String to = programs.otherBootstrap();
        try (Driver target = driver.connect(to)) {
            target.awaitBrokers(job.brokers().size());
            Usage used = execute(
                    launcher(),
                    "mirror",
                    "--from",
                    job.bootstrap(),
                    "--to",
                    to,
                    "--topic",
                    topic.name(),
                    "--until-end");
            expected.requireIn(target, topic);
            target.deleteTopic(topic.name());
            return figures(used);
        }
    }

    /** The program must not share the CPUs with work that the writes have left behind. */
    private void fill() throws InterruptedException {
        Backlog.write(driver, job.workload());
        processes.awaitIdle(Duration.ofSeconds(1));
    }

    private Path launcher() {
        return programs.build().resolve("deploy/bin/thalweg");
    }

    private Usage thalweg(Object... words) throws IOException, InterruptedException {
        return execute(launcher(), List.of(words), "--bootstrap", job.bootstrap());
    }

    private Usage kcat(Object... words) throws IOException, InterruptedException {
        return execute("kcat", "-b", programs.otherBootstrap(), "-t", topic.name(), List.of(words));
    }

    /** Returns a usage in which the program takes the place of the load generator. A word may be a list of words. */
    private Usage execute(Object... words) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>();
        flatten(List.of(words), command);
        Path errors = directory.resolve("errors");
        ProcessBuilder builder =
                new ProcessBuilder(command).redirectOutput(output.toFile()).redirectError(errors.toFile());
        builder.environment().put("THALWEG_JAVA_HOME", System.getProperty("java.home"));
        long ticksBefore = CpuTime.childTicks();
        Usage begin = processes.usage();
        Process process = builder.start();
        process.getOutputStream().close();
        int status = process.waitFor();
        Usage used = processes.since(begin).withOwnTicks(CpuTime.childTicks() - ticksBefore);
        if (status != 0) {
            throw new IllegalStateException(command + " ended with " + status + ": " + Files.readString(errors));
        }
        return used;
    }

    private static void flatten(List<?> words, List<String> command) {
        for (Object word : words) {
            if (word instanceof List<?> list) {
                flatten(list, command);
            } else {
                command.add(word.toString());
            }
        }
    }

    private Map<Metric, Double> figures(Usage used) {
        Map<Metric, Double> results =
                Throughput.of(count, job.workload().records().bytes(), used);
        results.put(Metric.PROGRAM_SECONDS, used.seconds());
        results.put(Metric.PROGRAM_CPU_SECONDS, used.own() / ProcFormat.TICKS_PER_SECOND);
        results.put(Metric.PROGRAM_CPU, perGigabyte(used));
        return results;
    }

    private double perGigabyte(Usage used) {
        return used.own()
                / ProcFormat.TICKS_PER_SECOND
                / (job.workload().records().totalBytes() / 1e9);
    }
}
