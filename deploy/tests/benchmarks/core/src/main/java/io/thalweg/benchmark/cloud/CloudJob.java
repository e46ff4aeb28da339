package io.thalweg.benchmark.cloud;

import io.thalweg.benchmark.cluster.Site;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * The measurements of one cluster, as the arguments of a {@link CloudProcess}.
 *
 * @param results the file that receives the figures; tries that it already has are skipped
 * @param tries the number of the last try
 * @param seconds the limit of each measurement
 * @param historyBytes what the first broker stores before the cold reads
 * @param pauseSeconds the pause after that write
 */
public record CloudJob(
        Site site,
        String kafkaVersion,
        Path results,
        List<CloudScenario> scenarios,
        int tries,
        int seconds,
        long historyBytes,
        int pauseSeconds) {
    /** Returns the arguments that {@link #of} reads. */
    public List<String> arguments() {
        return Stream.<Object>concat(
                        Stream.of(
                                site.home(),
                                site.folder(),
                                site.javaHome(),
                                site.heap(),
                                site.lasting(),
                                kafkaVersion,
                                results,
                                tries,
                                seconds,
                                historyBytes,
                                pauseSeconds),
                        scenarios.stream())
                .map(String::valueOf)
                .toList();
    }

    public static CloudJob of(String[] args) {
        return new CloudJob(
                new Site(Path.of(args[0]), Path.of(args[1]), Path.of(args[2]), args[3], Boolean.parseBoolean(args[4])),
                args[5],
                Path.of(args[6]),
                Arrays.stream(args).skip(11).map(CloudScenario::valueOf).toList(),
                Integer.parseInt(args[7]),
                Integer.parseInt(args[8]),
                Long.parseLong(args[9]),
                Integer.parseInt(args[10]));
    }
}
