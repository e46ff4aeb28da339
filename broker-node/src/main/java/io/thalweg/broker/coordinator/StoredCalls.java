package io.thalweg.broker.coordinator;

import io.thalweg.metadata.model.CallResponse;
import io.thalweg.metadata.model.CallResult;
import io.thalweg.metadata.model.CallResults;
import io.thalweg.metadata.model.UserAttempt;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The results of the admin calls to one coordinator partition. A result is appended behind the rows of its change.
 *
 * <p>A key has the call's id. A value has a version, a sequence number that orders the rows, the user, the attempt's
 * number, whether the call took effect, and the response. Used by one thread.
 */
public final class StoredCalls {

    private static final int MAX_BYTES = 64 << 10;
    private static final int VERSION = 0;

    private final NavigableMap<Long, CallResult> restored = new TreeMap<>();
    private CallResults results = CallResults.EMPTY;
    private long sequence;

    public void restore(byte[] key, byte[] value) {
        ByteBuffer id = ByteBuffer.wrap(key).position(1);
        ByteBuffer in = ByteBuffer.wrap(value);
        if (in.get() != VERSION) {
            throw new IllegalArgumentException("unknown version of a call's row: " + value[0]);
        }
        long position = in.getLong();
        var attempt = new UserAttempt(in.getLong(), new UUID(id.getLong(), id.getLong()), in.getInt());
        long index = in.get() == 0 ? 0 : position;
        var response = new CallResponse(Arrays.copyOfRange(value, in.position(), value.length));
        restored.put(position, new CallResult(attempt, CallResult.Step.NONE, index, response));
        sequence = Math.max(sequence, position);
    }

    /** All rows are restored. */
    public void start() {
        results = new CallResults(List.copyOf(restored.values()));
        restored.clear();
    }

    /** Returns null unless an attempt of the call has taken effect. */
    public @Nullable CallResult resultOf(UserAttempt attempt) {
        CallResult stored = results.find(attempt.call());
        return stored != null && stored.tookEffect() ? stored : null;
    }

    /** Whether a later attempt of the call has arrived. */
    public boolean isOvertaken(UserAttempt attempt) {
        CallResult stored = results.find(attempt.call());
        return stored != null && stored.attempt().number() > attempt.number();
    }

    /**
     * Returns the rows to append for an attempt that has no result and is not overtaken.
     *
     * @param change the rows of its change
     * @param response null if the attempt has no result; a retry then still fences the earlier attempts
     */
    public List<Row> record(UserAttempt attempt, List<Row> change, @Nullable CallResponse response) {
        if (response == null && (!attempt.isRetry() || CallResult.open(attempt).equals(results.find(attempt.call())))) {
            return change;
        }
        sequence++;
        CallResult result = response == null
                ? CallResult.open(attempt)
                : new CallResult(attempt, CallResult.Step.NONE, sequence, response);
        List<Row> rows = new ArrayList<>(change);
        rows.add(new Row(keyOf(attempt), RowFields.bytes(VERSION, out -> {
            out.writeLong(sequence);
            out.writeLong(attempt.user());
            out.writeInt(attempt.number());
            out.writeBoolean(result.tookEffect());
            out.write(result.response().toByteArray());
        })));
        results = results.with(result, MAX_BYTES, removed -> {
            if (!removed.attempt().call().equals(attempt.call())) {
                rows.add(new Row(keyOf(removed.attempt()), null));
            }
        });
        return rows;
    }

    private static byte[] keyOf(UserAttempt attempt) {
        return RowFields.bytes(RowKind.CALL_RESULT.code, out -> {
            out.writeLong(attempt.call().getMostSignificantBits());
            out.writeLong(attempt.call().getLeastSignificantBits());
        });
    }
}
