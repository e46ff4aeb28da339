package io.thalweg.broker.share.coordinator;

import io.thalweg.broker.coordinator.Row;
import java.util.List;
import java.util.function.Function;

/**
 * The outcome of a call to a {@link ShareShard}.
 *
 * @param rows to be appended in this order, as one batch if they fit
 * @param notes lines for the log
 * @param result may be passed on when these rows and all earlier ones are committed
 */
public record ShareDecision<T>(List<Row> rows, List<String> notes, T result) {

    /** The same change with another result. */
    public <R> ShareDecision<R> map(Function<T, R> mapping) {
        return new ShareDecision<>(rows, notes, mapping.apply(result));
    }
}
