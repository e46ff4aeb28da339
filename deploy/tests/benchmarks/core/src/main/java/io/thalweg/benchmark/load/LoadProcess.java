package io.thalweg.benchmark.load;

import io.thalweg.benchmark.driver.Driver;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;

/**
 * The main loop of a load generator. The process serves many jobs, so that its JVM has to warm up only once.
 *
 * <p>It reads one {@link Job} per line from standard input. For each job, it prints {@link #RESULT} lines and then
 * {@link #DONE}, or a stack trace and then {@link #FAILED}. During a job, it may print {@link #KILL} or
 * {@link #RESTART}, and then waits for an empty line as confirmation.
 */
public final class LoadProcess {
    /** Precedes the id of a broker to kill. */
    public static final String KILL = "kill";
    /** Precedes the id of a broker to kill and start again. */
    public static final String RESTART = "restart";
    /** Precedes a metric and its value. */
    public static final String RESULT = "result";
    /** Ends a job that succeeded. */
    public static final String DONE = "done";
    /** Ends a job that failed. */
    public static final String FAILED = "failed";

    private LoadProcess() {}

    /** Runs jobs until standard input ends, and then exits. */
    public static void run(Function<String, Driver> connect) throws IOException, InterruptedException {
        BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        Faults faults = (action, broker) -> request(input, action + " " + broker);
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            Job job = Job.of(line);
            String outcome = DONE;
            try (Driver driver = connect.apply(job.bootstrap())) {
                report(new JobRun(driver, job, new ProcessSet(job), faults).run());
            } catch (RuntimeException e) {
                e.printStackTrace(System.out);
                outcome = FAILED;
            }
            System.out.println(outcome);
        }
        System.exit(0);
    }

    private static void request(BufferedReader input, String request) {
        System.out.println(request);
        try {
            if (input.readLine() == null) {
                throw new IllegalStateException("'" + request + "' was not confirmed");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Prints figures. A long job reports each one early, so that a later timeout does not lose it. */
    static void report(Map<Metric, Double> figures) {
        figures.forEach((metric, value) -> System.out.println(RESULT + " " + metric + " " + value));
    }
}
