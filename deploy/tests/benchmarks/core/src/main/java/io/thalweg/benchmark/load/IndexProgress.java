package io.thalweg.benchmark.load;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/** Follows the key indexes of Thalweg's brokers through their metrics. Each broker must have every partition. */
final class IndexProgress {
    private static final String RECORDS = "thalweg_key_index_records_total";
    private static final String LAG = "thalweg_key_index_lag";

    /** By the URI of a broker's metrics. */
    private final Map<URI, Double> recordsBefore = new HashMap<>();

    IndexProgress(ProcessSet processes) {
        for (int broker : processes.brokers()) {
            String settings = ProcessSet.read(processes.dataDirectory(broker).resolveSibling("broker.properties"));
            URI metrics = URI.create("http://" + find("http\\.bind=(.+)", settings) + "/metrics");
            recordsBefore.put(metrics, value(RECORDS, read(metrics)));
        }
    }

    /** Waits until each broker has indexed this many further records, and has no lag. */
    void await(long records) {
        recordsBefore.forEach((metrics, before) -> Awaitility.await("the key index of " + metrics)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .atMost(Duration.ofMinutes(1))
                .until(() -> read(metrics), text -> value(LAG, text) == 0 && value(RECORDS, text) - before >= records));
    }

    private static double value(String metric, String text) {
        return Double.parseDouble(find(metric + "\\S* (\\S+)", text));
    }

    private static String find(String line, String text) {
        Matcher matcher = Pattern.compile("(?m)^" + line).matcher(text);
        if (!matcher.find()) {
            throw new IllegalStateException("no line matches " + line);
        }
        return matcher.group(1);
    }

    private static String read(URI uri) {
        try (InputStream body = uri.toURL().openStream()) {
            return new String(body.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
