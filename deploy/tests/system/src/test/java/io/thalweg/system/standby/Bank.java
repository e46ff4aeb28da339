package io.thalweg.system.standby;

import io.thalweg.client.ThalwegClient;
import io.thalweg.client.api.producer.Producer;
import io.thalweg.client.api.serde.Serdes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * A chain of two exactly-once listeners: one books each transfer as a debit and a credit, and the other writes a
 * statement line for each entry. Two tellers book further transfers in slow transactions, so some transaction is always
 * half written, and the batches of the others lie behind its debit.
 */
public final class Bank {
    static final int PARTITIONS = 2;
    static final List<String> TOPICS = List.of("transfers", "entries", "statements");

    private static final int ACCOUNTS = 7;
    private static final int MAX_TRANSFERS = 10_000;

    /** One half of a transfer. The transfers of tellers have negative numbers. */
    record Entry(long transfer, String account, long amount) {
        static Entry parse(String text) {
            String[] fields = text.split(" ", -1);
            return new Entry(Long.parseLong(fields[0]), fields[1], Long.parseLong(fields[2]));
        }

        String text() {
            return transfer + " " + account + " " + amount;
        }
    }

    private Bank() {}

    /** Runs the bank and its customers until the process is killed. */
    public static void main(String[] args) {
        try (ThalwegClient client = Sites.connect(args[0], args[1])) {
            startListeners(client);
            new Thread(() -> runTeller(client, 1, 170)).start();
            new Thread(() -> runTeller(client, 2, 230)).start();
            var customers = client.producer(Serdes.string(), Serdes.string()).build();
            for (long transfer = 0; transfer < MAX_TRANSFERS; transfer++) {
                order(customers, transfer);
                pace(100);
            }
        }
    }

    static List<Entry> entries(long transfer) {
        long amount = 1L + Math.floorMod(transfer * 37, 100);
        return List.of(
                new Entry(transfer, "account-" + Math.floorMod(transfer, ACCOUNTS), -amount),
                new Entry(transfer, "account-" + Math.floorMod(transfer + 3, ACCOUNTS), amount));
    }

    static void order(Producer<String, String> customers, long transfer) {
        customers
                .send("transfers", Long.toString(transfer), Long.toString(transfer))
                .join();
    }

    /** They run until the client is closed. */
    static void startListeners(ThalwegClient client) {
        var text = Serdes.string();
        var output = client.producer(text, text).build();
        client.listener(text, text)
                .group("booking")
                .topics("transfers")
                .exactlyOnce()
                .start((order, out) -> {
                    for (Entry entry : entries(Long.parseLong(Objects.requireNonNull(order.value())))) {
                        out.send(output, "entries", entry.account(), entry.text());
                    }
                });
        client.listener(text, text)
                .group("reporting")
                .topics("entries")
                .exactlyOnce()
                .start((entry, out) -> out.send(output, "statements", entry.key(), entry.value()));
    }

    private static void runTeller(ThalwegClient client, int teller, long openMillis) {
        var producer = client.producer(Serdes.string(), Serdes.string()).transactional("teller-" + teller);
        for (long number = teller; number < MAX_TRANSFERS; number += 2) {
            List<Entry> entries = entries(-number);
            producer.inTransaction(tx -> {
                tx.send("entries", entries.get(0).account(), entries.get(0).text())
                        .join();
                pace(openMillis);
                tx.send("entries", entries.get(1).account(), entries.get(1).text());
            });
        }
    }

    private static void pace(long millis) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(millis));
    }
}
