package io.thalweg.cli.partition;

import io.thalweg.cli.value.ByteRates;
import io.thalweg.client.api.admin.reassignment.MoveBatch;
import io.thalweg.client.api.admin.reassignment.PartitionMove;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;

/** How fast replicas move; for every command that moves many. */
public final class PaceOptions {
    private static final long LEAST_THROTTLE = 65_536;

    @Option(
            names = "--parallel",
            paramLabel = "N",
            description = "maximum number of concurrent partition moves"
                    + " (default: up to 250 from each broker, as disk space allows)")
    private @Nullable Integer parallel;

    @Option(
            names = "--throttle",
            paramLabel = "RATE",
            description = "bytes per second that each broker sends to new replicas,"
                    + " such as 20MB, or none; also applies to moves in progress")
    private @Nullable String throttle;

    /** Refuses wrong values before anything connects. */
    public void check(CommandLine line) {
        if (parallel != null && parallel < 1) {
            throw new CommandLine.ParameterException(line, "--parallel must be 1 or more.");
        }
        if (throttle != null && !throttle.equals("none") && ByteRates.parse(throttle) < LEAST_THROTTLE) {
            throw new CommandLine.ParameterException(line, "--throttle must be 64KiB or more, or none.");
        }
    }

    /** Returns 0 if the cluster chooses. */
    public int parallel() {
        return parallel == null ? 0 : parallel;
    }

    /** Bytes per second; 0 for no bound, null if nothing was said. */
    public @Nullable Long throttle() {
        if (throttle == null) {
            return null;
        }
        return throttle.equals("none") ? 0 : ByteRates.parse(throttle);
    }

    /** These moves at this pace. */
    public MoveBatch batch(List<PartitionMove> moves, boolean dryRun) {
        return new MoveBatch(moves, parallel(), throttle(), dryRun);
    }
}
