package io.thalweg.benchmark.load;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A minimal S3 server on loopback that delays each request. It checks no signatures or checksums: a real server would
 * take CPU time from the brokers, which a remote bucket does not.
 */
final class DelayedBucket implements AutoCloseable {

    static final String LOCATION = "s3://benchmark";

    private static final String ROOT = "/benchmark/";
    private static final int THREADS = 64;
    private static final int WRITE_BYTES = 1 << 20;

    private final NavigableMap<String, Path> objects = new ConcurrentSkipListMap<>();
    private final ExecutorService threads = Executors.newFixedThreadPool(THREADS);
    private final AtomicLong puts = new AtomicLong();
    private final AtomicLong catalogPuts = new AtomicLong();
    private final AtomicLong gets = new AtomicLong();
    private final Path directory;
    private final Duration delay;
    private final HttpServer server;

    DelayedBucket(Path directory, Duration delay) throws IOException {
        this.directory = Files.createDirectories(directory);
        this.delay = delay;
        // Nagle's algorithm would add 40 ms to each small response.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), THREADS);
        server.setExecutor(threads);
        server.createContext("/", this::serve);
        server.start();
    }

    String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    long puts() {
        return puts.get();
    }

    /** Excludes the catalog, which is written up to a minute after the last change. */
    long segmentPuts() {
        return puts.get() - catalogPuts.get();
    }

    long gets() {
        return gets.get();
    }

    private void serve(HttpExchange exchange) throws IOException {
        try (exchange) {
            TimeUnit.NANOSECONDS.sleep(delay.toNanos());
            String path = exchange.getRequestURI().getPath();
            String key = path.substring(Math.min(path.length(), ROOT.length()));
            String method = exchange.getRequestMethod();
            switch (key.isEmpty() && method.equals("GET") ? "LIST" : method) {
                case "LIST" -> list(exchange);
                case "PUT" -> put(key, exchange);
                case "GET" -> get(key, exchange);
                case "DELETE" -> delete(key, exchange);
                default -> respond(exchange, 501, "<Error><Code>NotImplemented</Code></Error>");
            }
        } catch (InterruptedException closing) {
            Thread.currentThread().interrupt();
        }
    }

    private void put(String key, HttpExchange exchange) throws IOException {
        Path file = directory.resolve(Long.toString(puts.incrementAndGet()));
        if (key.startsWith("catalogs/")) {
            catalogPuts.incrementAndGet();
        }
        // Small writes would cost this server more CPU time than the upload costs a broker.
        try (var out = new BufferedOutputStream(Files.newOutputStream(file), WRITE_BYTES)) {
            exchange.getRequestBody().transferTo(out);
        }
        objects.put(key, file);
        exchange.sendResponseHeaders(200, -1);
    }

    private void get(String key, HttpExchange exchange) throws IOException {
        gets.incrementAndGet();
        Path file = objects.get(key);
        if (file == null) {
            respond(exchange, 404, "<Error><Code>NoSuchKey</Code></Error>");
            return;
        }
        String range = exchange.getRequestHeaders().getFirst("Range");
        if (range == null) {
            respond(exchange, 200, Files.readAllBytes(file));
            return;
        }
        String[] parts = range.split("[=-]", -1);
        long size = Files.size(file);
        long first = Long.parseLong(parts[1]);
        long last = Math.min(Long.parseLong(parts[2]), size - 1);
        byte[] body = new byte[Math.toIntExact(last - first + 1)];
        try (InputStream in = Files.newInputStream(file)) {
            in.skipNBytes(first);
            in.readNBytes(body, 0, body.length);
        }
        exchange.getResponseHeaders().set("Content-Range", "bytes " + first + "-" + last + "/" + size);
        respond(exchange, 206, body);
    }

    private void delete(String key, HttpExchange exchange) throws IOException {
        Path file = objects.remove(key);
        if (file != null) {
            Files.delete(file);
        }
        exchange.sendResponseHeaders(204, -1);
    }

    private void list(HttpExchange exchange) throws IOException {
        Map<String, String> query =
                Workload.settings(exchange.getRequestURI().getQuery().split("&", -1));
        String after = query.getOrDefault("continuation-token", query.getOrDefault("start-after", ""));
        int limit = Integer.parseInt(query.getOrDefault("max-keys", "1000"));
        List<Map.Entry<String, Path>> page = objects.tailMap(after, false).entrySet().stream()
                .filter(object -> object.getKey().startsWith(query.getOrDefault("prefix", "")))
                .limit(limit)
                .toList();
        boolean truncated = page.size() == limit;
        var xml = new StringBuilder("<ListBucketResult><IsTruncated>" + truncated + "</IsTruncated>");
        page.forEach(object -> xml.append("<Contents><Key>%s</Key><Size>%s</Size></Contents>"
                .formatted(object.getKey(), object.getValue().toFile().length())));
        if (truncated) {
            xml.append("<NextContinuationToken>")
                    .append(page.get(limit - 1).getKey())
                    .append("</NextContinuationToken>");
        }
        respond(exchange, 200, xml + "</ListBucketResult>");
    }

    private static void respond(HttpExchange exchange, int status, String xml) throws IOException {
        respond(exchange, status, xml.getBytes(StandardCharsets.UTF_8));
    }

    private static void respond(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() throws IOException {
        server.stop(0);
        threads.shutdownNow();
        for (Path file : objects.values()) {
            Files.deleteIfExists(file);
        }
    }
}
