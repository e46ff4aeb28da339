package io.thalweg.cli.deadletter;

import io.thalweg.cli.deadletter.RedeliveryCheck.Allowed;
import io.thalweg.cli.deadletter.RedeliveryCheck.Rejected;
import io.thalweg.cli.deadletter.RedeliveryCheck.Verdict;
import io.thalweg.cli.terminal.CommandFailure;
import io.thalweg.cli.terminal.ExitCode;
import io.thalweg.client.api.ErrorReason;
import io.thalweg.client.api.ThalwegException;
import io.thalweg.client.api.TopicPartition;
import io.thalweg.client.api.consumer.CommittedOffset;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.DeadLetter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Redelivers or discards dead letters. A first pass makes the plan and changes nothing. The second marks letters as
 * resolved only after their records are acknowledged, so a run that breaks loses none.
 */
public final class LetterResolver {
    private final LetterLog log;
    private final LetterSelection selection;
    private final @Nullable Sender sender;
    private Map<TopicPartition, CommittedOffset> plannedCommits = Map.of();

    /** What a redelivery needs in addition to a discard. */
    public record Sender(RedeliveryCheck check, RedeliveryProducer producer) {}

    /** @param sender null to discard the letters */
    public LetterResolver(LetterLog log, LetterSelection selection, @Nullable Sender sender) {
        this.log = log;
        this.selection = selection;
        this.sender = sender;
    }

    private Map<TopicPartition, ResolvedLetters> selectedPartitions() {
        Map<TopicPartition, ResolvedLetters> resolved = log.resolved();
        resolved.keySet().removeIf(partition -> !selection.includes(partition));
        return resolved;
    }

    private Optional<DeadLetter> chosen(ConsumerRecord<byte[], byte[]> record, ResolvedLetters resolved) {
        return resolved.contains(record) ? Optional.empty() : selection.select(record);
    }

    /** Returns what {@link #apply} would do, and changes nothing. */
    public ResolveReport plan() {
        plannedCommits = log.commits();
        ResolveReport plan = new ResolveReport();
        Set<LetterId> missing = new HashSet<>(selection.ids());
        selectedPartitions()
                .forEach((partition, resolved) -> log.read(partition, resolved.firstWaiting(), records -> {
                    for (ConsumerRecord<byte[], byte[]> record : records) {
                        Optional<DeadLetter> letter = chosen(record, resolved);
                        letter.ifPresent(found -> missing.remove(LetterId.of(record)));
                        resolved.pass(record, letter.isPresent() && addToPlan(letter.get(), plan));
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
            throw missing.iterator().next().notFoundIn(log.topic(), "waiting dead letter");
        }
        return plan;
    }

    /** Returns whether the letter would be resolved. */
    private boolean addToPlan(DeadLetter letter, ResolveReport plan) {
        if (sender != null && sender.check().of(letter) instanceof Rejected why) {
            plan.reject(letter, why);
            return false;
        }
        plan.resolve(letter);
        return true;
    }

    /** Call {@link #plan} first: it rejects a selection that cannot be stored. */
    public ResolveReport apply() {
        log.lock();
        if (!log.commits().equals(plannedCommits)) {
            plan(); // Another run has resolved letters, so the selection may be invalid.
        }
        ResolveReport report = new ResolveReport();
        selectedPartitions().forEach((partition, resolved) -> {
            log.store(partition, resolved.commit()); // Who may not mark letters learns it before any is sent.
            log.read(partition, resolved.firstWaiting(), records -> {
                Optional<ThalwegException> failure = resolve(records, resolved, report);
                log.store(partition, resolved.commit());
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
            List<ConsumerRecord<byte[], byte[]>> records, ResolvedLetters resolved, ResolveReport report) {
        Map<DeadLetter, CompletableFuture<?>> outcomes = new LinkedHashMap<>();
        for (DeadLetter letter : records.stream()
                .flatMap(record -> chosen(record, resolved).stream())
                .toList()) {
            Verdict verdict = sender == null ? null : sender.check().of(letter);
            if (verdict instanceof Rejected why) {
                report.reject(letter, why);
            } else {
                outcomes.put(
                        letter,
                        sender != null && verdict instanceof Allowed allowed
                                ? sender.producer().send(allowed.record(), allowed.maxMessageBytes())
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
}
