package io.thalweg.benchmark.load;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * One request to a load generator.
 *
 * @param workload what to do
 * @param bootstrap the addresses of the brokers
 * @param directory where the brokers keep their data
 * @param brokers the process id of each broker, by broker id
 * @param standby the process ids of the other brokers and load generators, which are idle during the job
 * @param programs for a workload that runs another process
 */
public record Job(
        Workload workload,
        String bootstrap,
        Path directory,
        Map<Integer, Long> brokers,
        List<Long> standby,
        Programs programs) {
    private static final String SEPARATOR = "\t";

    /** Returns the line that {@link #of} reads. */
    public String line() {
        List<String> words = new ArrayList<>(workload.words());
        words.add("bootstrap=" + bootstrap);
        words.add("directory=" + directory);
        words.add("brokers="
                + brokers.entrySet().stream()
                        .map(broker -> broker.getKey() + ":" + broker.getValue())
                        .collect(Collectors.joining(",")));
        words.add("standby=" + standby.stream().map(String::valueOf).collect(Collectors.joining(",")));
        words.add("client=" + programs.client());
        words.add("build=" + programs.build());
        words.add("script=" + programs.script());
        words.add("other=" + programs.otherBootstrap());
        return String.join(SEPARATOR, words);
    }

    static Job of(String line) {
        Map<String, String> settings = Workload.settings(line.split(SEPARATOR, -1));
        return new Job(
                Workload.of(settings),
                value(settings, "bootstrap"),
                Path.of(value(settings, "directory")),
                items(value(settings, "brokers"))
                        .map(broker -> broker.split(":", 2))
                        .collect(Collectors.toMap(parts -> Integer.valueOf(parts[0]), parts -> Long.valueOf(parts[1]))),
                items(value(settings, "standby")).map(Long::valueOf).toList(),
                new Programs(
                        value(settings, "client"),
                        Path.of(value(settings, "build")),
                        Path.of(value(settings, "script")),
                        value(settings, "other")));
    }

    private static String value(Map<String, String> settings, String name) {
        return Objects.requireNonNull(settings.get(name), name);
    }

    private static Stream<String> items(String list) {
        return Arrays.stream(list.split(",", -1)).filter(item -> !item.isEmpty());
    }
}
