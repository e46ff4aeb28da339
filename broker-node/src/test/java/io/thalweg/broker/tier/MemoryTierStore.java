package io.thalweg.broker.tier;

import io.thalweg.metadata.model.TierLocation;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** A bucket in memory that verifies uploads and counts requests. Thread-safe. */
public class MemoryTierStore implements TierStore {

    private final NavigableMap<String, byte[]> objects = new ConcurrentSkipListMap<>();
    private final Map<Request, Integer> requests = new ConcurrentHashMap<>();
    private final Map<TierLocation, TierStore> others = new ConcurrentHashMap<>();
    private volatile boolean down;

    /** The stored objects, which a test may change. */
    public NavigableMap<String, byte[]> objects() {
        return objects;
    }

    /** While the store is down, every request fails. */
    public void setDown(boolean down) {
        this.down = down;
    }

    /** Makes another store reachable. */
    public void connect(TierLocation location, TierStore other) {
        others.put(location, other);
    }

    @Override
    public TierStore at(TierLocation location) {
        return others.computeIfAbsent(location, unused -> new MemoryTierStore());
    }

    public int requests(Request kind) {
        return requests.getOrDefault(kind, 0);
    }

    public int requests() {
        return Arrays.stream(Request.values()).mapToInt(this::requests).sum();
    }

    /** Reads a body, and checks its length and digest. */
    public static byte[] contentOf(Body body) {
        ByteBuffer content = ByteBuffer.allocate(Math.toIntExact(body.length()));
        body.chunks().forEachRemaining(content::put);
        if (content.hasRemaining()
                || !Arrays.equals(body.md5(), SegmentCodec.newMd5().digest(content.array()))) {
            throw new AssertionError("the body does not match its length or digest");
        }
        return content.array();
    }

    @Override
    public void put(String key, Body body) {
        begin(Request.PUT);
        objects.put(key, contentOf(body));
    }

    @Override
    public byte[] get(String key) {
        return read(key).clone();
    }

    @Override
    public byte[] get(String key, long position, int length) {
        byte[] content = read(key);
        return Arrays.copyOfRange(
                content, (int) Math.min(position, content.length), (int) Math.min(position + length, content.length));
    }

    @Override
    public List<String> list(String prefix, String afterKey, int limit) {
        begin(Request.LIST);
        return (afterKey.compareTo(prefix) < 0 ? objects.tailMap(prefix, true) : objects.tailMap(afterKey, false))
                .keySet().stream()
                        .takeWhile(key -> key.startsWith(prefix))
                        .limit(limit)
                        .toList();
    }

    @Override
    public void delete(String key) {
        begin(Request.DELETE);
        objects.remove(key);
    }

    private byte[] read(String key) {
        begin(Request.GET);
        byte[] content = objects.get(key);
        if (content == null) {
            throw new TierFailure(TierFailure.Kind.MISSING, key + " does not exist");
        }
        return content;
    }

    private void begin(Request kind) {
        requests.merge(kind, 1, Integer::sum);
        if (down) {
            throw new TierFailure(TierFailure.Kind.UNAVAILABLE, "the bucket is down");
        }
    }

    /** The kinds of requests. */
    public enum Request {
        PUT,
        GET,
        LIST,
        DELETE
    }
}
