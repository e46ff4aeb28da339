package io.thalweg.cli.deadletter;

import io.thalweg.cli.deadletter.RedeliveryCheck.Allowed;
import io.thalweg.cli.deadletter.RedeliveryCheck.Rejected;
import io.thalweg.cli.deadletter.RedeliveryCheck.Verdict;
import io.thalweg.cli.option.ClusterOptions;
import io.thalweg.cli.option.OutputOptions;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.cli.terminal.Terminal;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.serde.Serdes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * {@code thalweg dead-letter redeliver} and {@code discard}. A first pass makes the plan and changes nothing. The
 * second marks letters as resolved only after their records are acknowledged, so a run that breaks loses none.
 */
abstract class DeadLetterResolve implements Callable<Integer> {
    private final Terminal terminal;
    private final boolean sends;

    @Mixin
    private final ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private final OutputOptions output = new OutputOptions();

    @Mixin
    private final LetterFilter filter = new LetterFilter();

    @Parameters(index = "0", paramLabel = "TOPIC", description = "the dead-letter topic")
    private String topic = "";

    @Parameters(
            index = "1..*",
            paramLabel = "ID",
            converter = LetterId.Converter.class,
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
                description = "select only dead letters from this topic, and do"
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

    /** What a run works with. */
    private record Run(LetterLog log, RedeliveryCheck check, Producer<byte[], byte[]> producer) {}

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
                var log = new LetterLog(client, cluster, topic);
                var check = new RedeliveryCheck(client, cluster, destination());
                var producer = client.producer(Serdes.bytes(), Serdes.bytes())
                        .deliveryTimeout(cluster.deliveryTimeout())
                        .build()) {
            Run run = new Run(log, check, producer);
            ResolveReport plan = plan(run);
            ResolveReport report = yes && plan.letters() > 0 ? apply(run) : plan;
            print(report);
            if (yes) {
                report.requireNoRejection();
            }
        }
        return 0;
    }

    private Optional<DeadLetter> chosen(ConsumerRecord<byte[], byte[]> record, ResolvedLetters resolved) {
        boolean named = ids.isEmpty() || ids.contains(LetterId.of(record));
        if (!named || resolved.contains(record)) {
            return Optional.empty();
        }
        String to = destination();
        return DeadLetter.read(record)
                .filter(filter::accepts)
                .filter(letter -> to == null || to.equals(letter.source().topic()));
    }

    private ResolveReport plan(Run run) {
        ResolveReport plan = new ResolveReport();
        Set<LetterId> missing = new HashSet<>(ids);
        run.log()
                .resolved()
                .forEach((partition, resolved) -> run.log().read(partition, resolved.firstWaiting(), records -> {
                    for (ConsumerRecord<byte[], byte[]> record : records) {
                        Optional<DeadLetter> letter = chosen(record, resolved);
                        letter.ifPresent(found -> missing.remove(LetterId.of(record)));
                        resolved.pass(record, letter.isPresent() && addToPlan(run, letter.get(), plan));
                    }
                    if (!resolved.fits()) {
                        throw new CommandFailure(
                                ExitCode.REFUSED,
                                "TOO_MANY_GAPS",
                                "too many gaps between resolved and pending dead letters in " + partition + " to store",
                                "resolve the oldest dead letters first, or remove the filter");
                    }
                    return true;
                }));
        if (!missing.isEmpty()) {
            throw missing.iterator().next().notFoundIn(topic, "waiting dead letter");
        }
        return plan;
    }

    /** Returns whether the letter would be resolved. */
    private boolean addToPlan(Run run, DeadLetter letter, ResolveReport plan) {
        if (sends && run.check().of(letter) instanceof Rejected why) {
            plan.reject(letter, why);
            return false;
        }
        plan.resolve(letter);
        return true;
    }

    private ResolveReport apply(Run run) {
        ResolveReport report = new ResolveReport();
        run.log().resolved().forEach((partition, resolved) -> {
            run.log().store(partition, resolved.commit()); // Who may not mark letters learns it before any is sent.
            run.log().read(partition, resolved.firstWaiting(), records -> {
                Optional<ThalwegException> failure = resolve(run, records, resolved, report);
                run.log().store(partition, resolved.commit());
                if (failure.isPresent()) {
                    throw failure.get();
                }
                return true;
            });
        });
        return report;
    }

    /** Resolves the chosen letters among the records. Returns the first failure that later letters would share. */
    private Optional<ThalwegException> resolve(
            Run run, List<ConsumerRecord<byte[], byte[]>> records, ResolvedLetters resolved, ResolveReport report) {
        Map<DeadLetter, CompletableFuture<?>> outcomes = new LinkedHashMap<>();
        for (DeadLetter letter : records.stream()
                .flatMap(record -> chosen(record, resolved).stream())
                .toList()) {
            Verdict verdict = sends ? run.check().of(letter) : null;
            if (verdict instanceof Rejected why) {
                report.reject(letter, why);
            } else {
                outcomes.put(
                        letter,
                        verdict instanceof Allowed allowed
                                ? run.producer().send(allowed.record())
                                : CompletableFuture.allOf());
            }
        }
        Set<Long> done = new HashSet<>();
        List<ThalwegException> failures = new ArrayList<>();
        outcomes.forEach((letter, outcome) -> {
            try {
                outcome.join();
                done.add(letter.stored().offset());
                report.resolve(letter);
            } catch (CompletionException e) {
                ThalwegException failure = ThalwegException.from(e);
                if (failure.reason() == ErrorReason.RECORD_TOO_LARGE) {
                    report.reject(
                            letter,
                            new Rejected(
                                    failure.reason().name(), String.valueOf(failure.getMessage()), failure.remedy()));
                } else {
                    failures.add(failure);
                }
            }
        });
        records.forEach(record -> resolved.pass(record, done.contains(record.offset())));
        return failures.stream().findFirst();
    }

    private void print(ResolveReport report) {
        output.print(terminal, () -> report.json(yes), report::text);
        if (!output.json()) {
            terminal.err()
                    .println(
                            yes
                                    ? report.letters() + (sends ? " sent back" : " discarded")
                                    : "nothing was changed; --yes applies this");
        }
    }
}
