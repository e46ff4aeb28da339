package io.thalweg.cli.deadletter.command;

import io.thalweg.cli.deadletter.LetterId;
import io.thalweg.cli.deadletter.LetterLog;
import io.thalweg.cli.deadletter.LetterResolver;
import io.thalweg.cli.deadletter.LetterSelection;
import io.thalweg.cli.deadletter.RedeliveryCheck;
import io.thalweg.cli.deadletter.RedeliveryProducer;
import io.thalweg.cli.deadletter.ResolveReport;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.serde.Serdes;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code thalweg dead-letter redeliver} and {@code discard}. */
abstract class DeadLetterResolve implements Callable<Integer> {
    private final Terminal terminal;
    private final boolean sends;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final FilterOptions options = new FilterOptions();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the dead-letter topic")
    private String topic = "";

    @Parameters(
            index = "1..*",
            paramLabel = "ID",
            converter = LetterIdConverter.class,
            description = "dead letter IDs, as shown by list (default: all pending)")
    private Set<LetterId> ids = new HashSet<>();

    @Option(names = "--yes", description = "apply the change; without this option, only show the plan")
    private boolean yes;

    @Command(
            name = "redeliver",
            description =
                    "Show which dead letters would be redelivered to" + " their topics; with --yes, redeliver them.")
    static final class Redeliver extends DeadLetterResolve {
        @Option(
                names = "--to",
                paramLabel = "TOPIC",
                description = "select only dead letters whose source is this topic, and do"
                        + " not compare them with the original records")
        private @Nullable String to;

        Redeliver(Terminal terminal) {
            super(terminal, true);
        }

        @Override
        @Nullable
        String destination() {
            return to;
        }
    }

    @Command(
            name = "discard",
            description = "Show which dead letters would be discarded; with --yes, mark them as resolved.")
    static final class Discard extends DeadLetterResolve {
        Discard(Terminal terminal) {
            super(terminal, false);
        }
    }

    private DeadLetterResolve(Terminal terminal, boolean sends) {
        this.terminal = terminal;
        this.sends = sends;
    }

    /** The topic that the operator has named as the only destination, if any. */
    @Nullable
    String destination() {
        return null;
    }

    @Override
    public Integer call() {
        try (var client = cluster.connect("dead-letter");
                var letters = ConsumerReader.forRanges(client, cluster.requestTimeout());
                var originals = ConsumerReader.forSingleRecords(client, cluster.requestTimeout());
                var log = new LetterLog(client, letters, topic);
                var producer = new RedeliveryProducer(
                        client.producer(Serdes.bytes(), Serdes.bytes()).deliveryTimeout(cluster.deliveryTimeout()))) {
            var resolver = new LetterResolver(
                    log,
                    new LetterSelection(ids, options.filter(), destination(), log.ends()),
                    sends
                            ? new LetterResolver.Sender(new RedeliveryCheck(client, originals, destination()), producer)
                            : null);
            ResolveReport plan = resolver.plan();
            ResolveReport report = yes && plan.letters() > 0 ? resolver.apply() : plan;
            print(report);
            if (yes) {
                ResolveView.requireNoRejection(report);
            }
        }
        return 0;
    }

    private void print(ResolveReport report) {
        output.print(terminal, () -> ResolveView.json(report, yes), () -> ResolveView.text(report));
        if (!output.json()) {
            terminal.err()
                    .println(
                            yes
                                    ? report.letters() + (sends ? " sent back" : " discarded")
                                    : "nothing was changed; --yes applies this");
        }
    }
}
