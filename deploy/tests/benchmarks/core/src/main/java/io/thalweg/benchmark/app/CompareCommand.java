package io.thalweg.benchmark.app;

import io.thalweg.benchmark.cluster.KafkaPortSystem;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.cluster.ThalwegSystem;
import io.thalweg.benchmark.cluster.Variant;
import io.thalweg.benchmark.plan.Plan;
import io.thalweg.benchmark.plan.Step;
import io.thalweg.benchmark.report.Results;
import io.thalweg.benchmark.report.Tables;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Measures two builds or two configurations of Thalweg in alternating pairs. */
@Command(
        name = "compare",
        mixinStandardHelpOptions = true,
        description = {
            "Compare two builds or configurations of Thalweg in alternating pairs, on warm clusters.",
            "A variant is one argument that contains any of these words: the directory of a built checkout, which"
                    + " provides the brokers and the client (default: this one), broker settings as NAME=VALUE, and JVM"
                    + " options for the brokers. Example: compare ../old '. -Xmx2g'"
        })
final class CompareCommand implements Callable<Integer> {
    private static final List<String> DEFAULT_SCENARIOS = List.of("produce-1kb-12p", "large-1kb-12p");

    @ParentCommand
    private @Nullable BenchmarkCommand parent;

    @Parameters(index = "0", paramLabel = "A", description = "the first variant")
    private String first = "";

    @Parameters(index = "1", paramLabel = "B", description = "the second variant; ratios are A / B")
    private String second = "";

    @Option(names = "--kafka-client", description = "use Kafka's client against both variants")
    private boolean kafkaClient;

    @Override
    public Integer call() throws IOException, InterruptedException {
        RunOptions options = Objects.requireNonNull(parent).options;
        List<SystemUnderTest> systems = List.of(system("A", first, options), system("B", second, options));
        List<Step> plan = Plan.of(options.catalogue(), options.scenarios(DEFAULT_SCENARIOS), systems, options.tries());
        Results results = options.results();
        boolean succeeded = options.run(plan, results);
        System.out.println("\nA: " + first + "\nB: " + second + "\n\n"
                + new Tables(results, options.catalogue().all()).text());
        return succeeded ? 0 : 1;
    }

    private SystemUnderTest system(String title, String variant, RunOptions options) {
        ThalwegSystem thalweg = new ThalwegSystem(title, Variant.parse(variant, options.home()));
        return kafkaClient ? new KafkaPortSystem(thalweg, options.kafka()) : thalweg;
    }
}
