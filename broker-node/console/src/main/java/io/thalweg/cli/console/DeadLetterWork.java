package io.thalweg.cli.console;

import com.google.protobuf.ByteString;
import io.thalweg.cli.deadletter.LetterFilter;
import io.thalweg.cli.deadletter.LetterId;
import io.thalweg.cli.deadletter.LetterLog;
import io.thalweg.cli.deadletter.LetterResolver;
import io.thalweg.cli.deadletter.LetterSelection;
import io.thalweg.cli.deadletter.PartitionReader;
import io.thalweg.cli.deadletter.RedeliveryCheck;
import io.thalweg.cli.deadletter.RedeliveryProducer;
import io.thalweg.cli.deadletter.ResolveReport;
import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.consumer.ConsumerRecord;
import io.thalweg.client.api.listener.DeadLetter;
import io.thalweg.client.api.serde.Serdes;
import io.thalweg.proto.console.LetterOrder;
import io.thalweg.proto.console.LetterOutcome;
import io.thalweg.proto.console.LetterPage;
import io.thalweg.proto.console.LetterQuery;
import io.thalweg.proto.console.LetterRow;
import io.thalweg.proto.console.RecordPlace;
import java.time.Duration;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The dead-letter calls. They run the code of {@code thalweg dead-letter} with a {@link FetchingReader}. */
final class DeadLetterWork {
    private static final Duration LIST_STEP = Duration.ofMillis(250);
    /** Within the life of an HTTP connection. */
    private static final Duration READ_LIMIT = Duration.ofSeconds(20);

    private static final int MAX_LISTED = 100;
    private static final int MAX_KEY_BYTES = 1 << 10;
    /** Listeners write no more, but any producer can write these headers. */
    private static final int MAX_TEXT_CHARS = 1_000;
    /** Holds a record of the largest size. */
    private static final int PRODUCER_BYTES = 16 << 20;

    private DeadLetterWork() {}

    static LetterPage list(ThalwegClient client, LetterQuery query) {
        if (query.getLimit() < 1 || query.getLimit() > MAX_LISTED) {
            throw new IllegalArgumentException("the limit must be from 1 to " + MAX_LISTED);
        }
        LetterFilter filter = filter(query.getGroup(), query.getError());
        LetterPage.Builder page = LetterPage.newBuilder();
        try (var log = new LetterLog(client, reader(client), ClientWork.topic(query.getTopic()))) {
            var step = new ListStep(page, query.getLimit());
            log.scan(
                    id(query.getFrom()),
                    query.getAll(),
                    (record, resolved) -> step.add(
                            record, resolved, letter -> (query.getAll() || !resolved) && filter.accepts(letter)));
        }
        return page.build();
    }

    /** Fills a page. Its time starts at the first record, so that every step makes progress. */
    private static final class ListStep {
        private final LetterPage.Builder page;
        private final int limit;
        private @Nullable BooleanSupplier expired;

        ListStep(LetterPage.Builder page, int limit) {
            this.page = page;
            this.limit = limit;
        }

        boolean add(ConsumerRecord<byte[], byte[]> record, boolean resolved, Predicate<DeadLetter> wanted) {
            if (expired == null) {
                expired = after(LIST_STEP);
            } else if (page.getLettersCount() == limit || expired.getAsBoolean()) {
                page.getNextBuilder().setPartition(record.partition()).setOffset(record.offset());
                return false;
            }
            DeadLetter letter = DeadLetter.read(record).orElse(null);
            if (letter == null) {
                page.setForeign(page.getForeign() + 1);
            } else if (wanted.test(letter)) {
                page.addLetters(row(letter).setResolved(resolved));
            }
            return true;
        }
    }

    private static LetterRow.Builder row(DeadLetter letter) {
        LetterRow.Builder row = LetterRow.newBuilder()
                .setPartition(letter.stored().partition())
                .setOffset(letter.stored().offset())
                .setFailedMillis(letter.stored().timestamp())
                .setGroup(truncated(letter.group()))
                .setSourceTopic(truncated(letter.source().topic()))
                .setSourcePartition(letter.source().partition())
                .setSourceOffset(letter.sourceOffset())
                .setReason(truncated(letter.reason()))
                .setAttempts(letter.attempts())
                .setException(truncated(letter.exception()))
                .setMessage(truncated(letter.message()))
                .setCause(truncated(letter.cause()))
                .setReference(letter.isReference());
        byte[] key = letter.stored().key();
        return key == null
                ? row
                : row.setKeySize(key.length).setKey(ByteString.copyFrom(key, 0, Math.min(key.length, MAX_KEY_BYTES)));
    }

    /** @param apply false to return the plan */
    static LetterOutcome resolve(ThalwegClient client, LetterOrder order, boolean apply) {
        if (apply && order.getEndsCount() == 0) {
            throw new IllegalArgumentException("the request lacks the end offsets of its plan");
        }
        String to = order.getTo().isEmpty() ? null : order.getTo();
        PartitionReader reader = reader(client);
        try (var log = new LetterLog(client, reader, ClientWork.topic(order.getTopic()));
                var producer = new RedeliveryProducer(client.producer(Serdes.bytes(), Serdes.bytes())
                        .bufferMemory(PRODUCER_BYTES)
                        .deliveryTimeout(ConsoleProvider.REQUEST_TIMEOUT))) {
            var selection = new LetterSelection(
                    order.getLettersList().stream().map(DeadLetterWork::id).collect(Collectors.toSet()),
                    filter(order.getGroup(), order.getError()),
                    to,
                    apply ? order.getEndsList() : log.ends());
            var sender = new LetterResolver.Sender(new RedeliveryCheck(client, reader, to), producer);
            var resolver = new LetterResolver(log, selection, order.getDiscard() ? null : sender);
            ResolveReport plan = resolver.plan();
            return outcome(apply && plan.letters() > 0 ? resolver.apply() : plan)
                    .addAllEnds(selection.ends())
                    .build();
        }
    }

    private static LetterOutcome.Builder outcome(ResolveReport report) {
        LetterOutcome.Builder outcome = LetterOutcome.newBuilder().setRejected(report.rejected());
        report.sources()
                .forEach((source, letters) -> outcome.addSourcesBuilder()
                        .setTopic(truncated(source.topic()))
                        .setGroup(truncated(source.group()))
                        .setLetters(letters));
        report.rejections()
                .forEach((id, why) -> outcome.addRejectionsBuilder()
                        .setId(id.toString())
                        .setReason(why.reason())
                        .setMessage(truncated(why.message()))
                        .setRemedy(why.remedy()));
        return outcome;
    }

    private static PartitionReader reader(ThalwegClient client) {
        return new FetchingReader(
                topic -> {
                    UUID id =
                            LeaderLog.await(client.admin().describeTopic(topic)).topicId();
                    return new FetchingReader.Source(id, new LeaderLog(client.admin(), topic, ClientWork.bytesOf(id)));
                },
                after(READ_LIMIT));
    }

    private static BooleanSupplier after(Duration time) {
        long begin = System.nanoTime();
        return () -> System.nanoTime() - begin > time.toNanos();
    }

    private static LetterFilter filter(String group, String error) {
        return new LetterFilter(group.isEmpty() ? null : group, error);
    }

    private static LetterId id(RecordPlace place) {
        return new LetterId(place.getPartition(), place.getOffset());
    }

    private static String truncated(String text) {
        return text.length() <= MAX_TEXT_CHARS ? text : text.substring(0, MAX_TEXT_CHARS);
    }
}
