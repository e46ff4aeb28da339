import io.thalweg.client.api.admin.NewTopic;
import io.thalweg.client.api.serde.Serdes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Writes while the script splits the topic. The listener stalls in a parent until the children have records, so it
 * would reorder keys if it got the children too early.
 */
final class Split {
    private static final String TOPIC = "split";
    private static final int PARENTS = 2;
    private static final int KEYS = 20;
    private static final long SEND_INTERVAL_MILLIS = 10;

    public static void main(String[] args) throws Exception {
        var text = Serdes.string();
        var stalled = new CountDownLatch(1);
        var moved = new CountDownLatch(10 * KEYS);
        var firstDeliveries = new Semaphore(0);
        Set<Integer> handled = ConcurrentHashMap.newKeySet();
        Set<Integer> late = ConcurrentHashMap.newKeySet();
        Map<Integer, Integer> highest = new ConcurrentHashMap<>();
        try (var client = Cluster.client();
                var producer = client.producer(text, text).build()) {
            client.admin().createTopic(NewTopic.named(TOPIC).partitions(PARENTS)).join();
            var listener = client.listener(text, text).group(TOPIC).topics(TOPIC).start((record, out) -> {
                stalled.countDown();
                if (record.partition() < PARENTS) {
                    moved.await();
                }
                int number = Integer.parseInt(record.value());
                if (!handled.contains(number) && highest.merge(number % KEYS, number, Math::max) > number) {
                    late.add(number);
                }
                if (handled.add(number)) {
                    firstDeliveries.release();
                }
            });
            var signal = new FutureTask<>(() -> {
                stalled.await();
                Cluster.awaitFinish(Split.class);
                return true;
            });
            Thread.startVirtualThread(signal);

            long deadline = System.nanoTime() + Cluster.TIMEOUT.toNanos();
            List<CompletableFuture<?>> sent = new ArrayList<>();
            while (!moved.await(SEND_INTERVAL_MILLIS, TimeUnit.MILLISECONDS) && System.nanoTime() < deadline) {
                int number = sent.size();
                sent.add(producer.send(TOPIC, "key-" + number % KEYS, Integer.toString(number)).thenAccept(stored -> {
                    if (stored.partition() >= PARENTS) {
                        moved.countDown();
                    }
                }));
            }
            Cluster.expect("records missing in the children", 0L, moved.getCount());
            sent.forEach(CompletableFuture::join);
            firstDeliveries.tryAcquire(sent.size(), deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
            Cluster.expect("number of handled records", sent.size(), handled.size());
            Cluster.expect("reordered records", Set.of(), late);
            signal.get();
            listener.close();
        }
    }
}
