package io.thalweg.benchmark.app;

import io.thalweg.benchmark.cluster.IndexedSystem;
import io.thalweg.benchmark.cluster.KafkaPortSystem;
import io.thalweg.benchmark.cluster.KafkaSystem;
import io.thalweg.benchmark.cluster.NatsSystem;
import io.thalweg.benchmark.cluster.PeerSystem;
import io.thalweg.benchmark.cluster.RequestSystem;
import io.thalweg.benchmark.cluster.SchemaSystem;
import io.thalweg.benchmark.cluster.SecuredKafkaSystem;
import io.thalweg.benchmark.cluster.SecuredSystem;
import io.thalweg.benchmark.cluster.SystemUnderTest;
import io.thalweg.benchmark.cluster.ThalwegSystem;
import io.thalweg.benchmark.cluster.TieredSystem;
import io.thalweg.benchmark.plan.Catalogue;
import io.thalweg.benchmark.plan.Plan;
import io.thalweg.benchmark.plan.Scenario;
import io.thalweg.benchmark.plan.Step;
import io.thalweg.benchmark.report.InterfacePage;
import io.thalweg.benchmark.report.Page;
import io.thalweg.benchmark.report.Results;
import io.thalweg.benchmark.report.Tables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Measures, prints the tables and writes the page. */
@Command(
        name = "benchmark",
        mixinStandardHelpOptions = true,
        subcommands = {CloudCommand.class, CompareCommand.class, RegressionCommand.class},
        description = "Compare Thalweg with other systems on the same machine, with the same records.")
final class BenchmarkCommand implements Callable<Integer> {
    private static final List<String> INTERFACE_SYSTEMS =
            List.of("thalweg", "indexed", "kafkajs", "confluent", "kcat", "nats");
    private static final List<String> INTERFACE_SECTIONS =
            List.of("key_calls", "key_index", "node", "commands", "copies", "calls", "busy");

    @Mixin
    final RunOptions options = new RunOptions();

    @Option(names = "--list", description = "print the names of the scenarios and exit")
    private boolean list;

    @Option(names = "--published", description = "measure the rows of docs/performance.md, on all of its systems")
    private boolean published;

    @Option(
            names = "--interfaces",
            description = "measure the other interfaces beside their peers; --report writes only their section")
    private boolean interfaces;

    @Option(
            names = "--systems",
            paramLabel = "S",
            split = ",",
            description = "any of thalweg, kafka, kafka-port, nats, secured, kafka-tls, tiered, tiered-small,"
                    + " validated, full-registry, indexed, http, unary, kafkajs, confluent, kcat, release"
                    + " (default: thalweg,kafka)")
    private @Nullable List<String> systems;

    @Option(
            names = "--report",
            paramLabel = "FILE",
            description = "the page to update; docs/performance.md also updates README.md (default: none)")
    private @Nullable Path report;

    @Option(names = "--caveat", paramLabel = "TEXT", description = "a sentence for the introduction of the page")
    private String caveat = "";

    @Option(names = "--no-run", description = "only report the figures in --results")
    private boolean noRun;

    private BenchmarkCommand() {}

    /** Runs the command and exits. */
    public static void main(String[] args) {
        System.exit(commandLine().execute(args));
    }

    static CommandLine commandLine() {
        return new CommandLine(new BenchmarkCommand()).setExecutionExceptionHandler((failure, command, parsed) -> {
            if (!(failure instanceof IllegalArgumentException || failure instanceof InterruptedException)) {
                throw failure;
            }
            command.getErr().println("benchmark: " + failure.getMessage());
            return CommandLine.ExitCode.USAGE;
        });
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Catalogue catalogue = options.catalogue();
        if (list) {
            catalogue
                    .named(options.scenarios(List.of()))
                    .forEach(each -> System.out.println(each.name() + "\t" + each.title()));
            return 0;
        }
        if (interfaces) {
            options.defaultToNoRest();
        }
        List<Step> plan = published ? publishedPlan(catalogue) : plan(catalogue);
        Results results = noRun ? options.existingResults() : options.results();
        boolean succeeded = noRun || options.run(plan, results);
        System.out.println("\n" + new Tables(results, catalogue.all()).text());
        if (!noRun) {
            plan.stream()
                    .map(Step::system)
                    .distinct()
                    .flatMap(system -> system.notes().stream())
                    .forEach(System.out::println);
        }
        if (report != null && interfaces) {
            new InterfacePage(results).write(report);
        } else if (report != null) {
            Page page = new Page(results, catalogue.all());
            page.write(report, caveat);
            if (report.toRealPath().equals(options.home().toRealPath().resolve("docs/performance.md"))) {
                page.writeReadme(options.home().resolve("README.md"));
            }
        }
        return succeeded ? 0 : 1;
    }

    /** With {@code --scenarios} or {@code --systems}, returns only that part of the published plan. */
    private List<Step> publishedPlan(Catalogue catalogue) {
        List<String> titles = systems(systems == null ? List.of() : systems).stream()
                .map(SystemUnderTest::title)
                .toList();
        List<Scenario> chosen = catalogue.named(options.scenarios(List.of()));
        return Plan.published(catalogue, options.kafka(), options.tries()).stream()
                .filter(step -> chosen.contains(step.scenario())
                        && (titles.isEmpty() || titles.contains(step.system().title())))
                .toList();
    }

    private List<Step> plan(Catalogue catalogue) {
        List<String> defaults = interfaces ? INTERFACE_SYSTEMS : List.of("thalweg", "kafka");
        List<String> scenarios = options.scenarios(interfaces ? INTERFACE_SECTIONS : List.of());
        return Plan.of(catalogue, scenarios, systems(systems == null ? defaults : systems), options.tries());
    }

    private List<SystemUnderTest> systems(List<String> names) {
        ThalwegSystem thalweg = new ThalwegSystem();
        KafkaSystem kafka = options.kafka();
        return names.stream()
                .distinct()
                .<SystemUnderTest>map(name -> switch (name) {
                    case "thalweg" -> thalweg;
                    case "kafka" -> kafka;
                    case "kafka-port" -> new KafkaPortSystem(thalweg, kafka);
                    case "nats" -> new NatsSystem();
                    case "secured" -> new SecuredSystem();
                    case "kafka-tls" -> new SecuredKafkaSystem(kafka);
                    case "tiered" -> TieredSystem.withDefaults();
                    case "tiered-small" -> TieredSystem.withSmallSegments();
                    case "validated" -> SchemaSystem.validating(thalweg);
                    case "full-registry" -> SchemaSystem.withFullRegistry();
                    case "indexed" -> new IndexedSystem(thalweg);
                    case "http" -> RequestSystem.HTTP;
                    case "unary" -> RequestSystem.UNARY;
                    case "kafkajs" -> PeerSystem.kafkaJs(thalweg, options.home());
                    case "confluent" -> PeerSystem.confluent(thalweg, options.home());
                    case "kcat" -> PeerSystem.kcat(thalweg);
                    case "release" -> options.release();
                    default ->
                        throw new IllegalArgumentException("unknown system " + name
                                + "; the systems are thalweg, kafka, kafka-port, nats, secured, kafka-tls, tiered,"
                                + " tiered-small, validated, full-registry, indexed, http, unary, kafkajs, confluent,"
                                + " kcat and release");
                })
                .toList();
    }
}
